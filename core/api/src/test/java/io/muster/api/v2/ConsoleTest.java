package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.ManualClock;
import io.muster.member.health.Divergence;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The pages as a browser gets them, without one.
class ConsoleTest {
    private static final String HTML = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
    private static final Pattern INDEX = Pattern.compile("name=\"index\" value=\"(\\d+)\"");

    private final HttpClient browser = HttpClient.newHttpClient();
    private LocalServer server;

    @BeforeEach
    void start() throws Exception {
        server = LocalServer.start(new ManualClock());
    }

    @AfterEach
    void stop() {
        server.close();
        browser.close();
    }

    @Test
    void programsGetTheOriginalsAnswers() throws Exception {
        for (String path : new String[] {"/", "/keys", "/log-in"}) {
            assertEquals(200, get(path).statusCode(), path);
            HttpResponse<String> plain = send(HttpRequest.newBuilder(server.uri(path)));
            assertEquals(404, plain.statusCode(), path);
            assertEquals("404 page not found\n", plain.body());
        }
        assertTrue(get("/v2/keys").body().startsWith("{\"action\":\"get\""), "for browsers, too");
    }

    @Test
    void divergedMemberIsShownWithTheRemedy() throws Exception {
        server.diverge(new Divergence(Set.of(), Set.of(LocalServer.ID), false));

        String page = get("/").body();

        assertTrue(page.contains("<p class=\"pill\">Diverged</p>"), page);
        assertTrue(page.contains("member ce2a822cea30bfca belongs to another history and may hold"), page);
    }

    @Test
    void withoutPagesBrowsersGetThemToo() throws Exception {
        try (LocalServer plain = LocalServer.start(new ManualClock(), TestSettings.withoutPages())) {
            HttpRequest request = HttpRequest.newBuilder(plain.uri("/"))
                    .header("Accept", HTML)
                    .build();
            assertEquals(404, browser.send(request, BodyHandlers.ofString()).statusCode());
        }
    }

    @Test
    void whoSavesWhatSomebodyElseHasChangedIsTold() throws Exception {
        put("/v2/keys/a", "old");
        String seen = index(get("/keys/a").body());
        put("/v2/keys/a", "theirs");

        HttpResponse<String> refused = post("/keys/a", Map.of("action", "save", "index", seen, "value", "mine"));
        assertEquals(409, refused.statusCode());
        assertTrue(refused.body().contains("Another client modified this key."));
        assertTrue(refused.body().contains(">theirs</code>"), "what it holds");
        assertTrue(refused.body().contains("\nmine</textarea>"), "what I wrote");
        HttpResponse<String> kept = post("/keys/a", Map.of("action", "delete", "index", seen));
        assertEquals(409, kept.statusCode());
        assertTrue(kept.body().contains("Delete again to confirm."));
        assertTrue(kept.body().contains("\ntheirs</textarea>"), "who saves now must not save nothing");

        String now = index(refused.body());
        HttpResponse<String> saved = post("/keys/a", Map.of("action", "save", "index", now, "value", "mine"));
        assertEquals(303, saved.statusCode());
        assertEquals("/keys/a", saved.headers().firstValue("Location").orElseThrow());
        assertTrue(value("/a").contains("\"value\":\"mine\""));
    }

    @Test
    void newKeyReplacesNone() throws Exception {
        Map<String, String> form = Map.of("action", "create", "name", "b c/d&e", "value", "1", "ttl", "60");
        HttpResponse<String> made = post("/keys", form);
        assertEquals("/keys/b%20c/d&e", made.headers().firstValue("Location").orElseThrow());
        assertTrue(value("/b%20c/d&e").contains("\"ttl\":60"));

        HttpResponse<String> again = post("/keys", form);
        assertEquals(409, again.statusCode());
        assertTrue(again.body().contains("/b c/d&amp;e already exists. Open it to edit it."));
        assertTrue(again.body().contains("value=\"b c/d&amp;e\""), "the form keeps what was written");
    }

    @Test
    void badFormsAreExplained() throws Exception {
        assertTrue(post("/keys", Map.of("action", "create", "name", " ")).body().contains("A key name is required."));
        assertTrue(post("/keys", Map.of("action", "create", "name", "x", "ttl", "soon"))
                .body()
                .contains("“soon” is not a valid TTL. Enter a number of seconds, or leave it empty."));
        put("/v2/keys/file", "x");
        assertTrue(post("/keys/file", Map.of("action", "create", "name", "below", "value", ""))
                .body()
                .contains("/file is not a directory and cannot contain keys."));
        assertEquals(400, post("/keys", Map.of()).statusCode());
    }

    @Test
    void linesEndAsTheyDid() throws Exception {
        put("/v2/keys/unix", "a\nb\n");
        put("/v2/keys/windows", "a\r\nb\r\n");
        put("/v2/keys/mixed", "a\r\nb\n");
        for (String name : new String[] {"unix", "windows"}) {
            String page = get("/keys/" + name).body();
            String crlf = page.contains("name=\"crlf\"") ? "true" : "";
            // as browsers send every text
            post(
                    "/keys/" + name,
                    Map.of("action", "save", "index", index(page), "crlf", crlf, "value", "a\r\nb\r\nc\r\n"));
        }
        assertTrue(value("/unix").contains("\"value\":\"a\\nb\\nc\\n\""), value("/unix"));
        assertTrue(value("/windows").contains("\"value\":\"a\\r\\nb\\r\\nc\\r\\n\""));
        String mixed = get("/keys/mixed").body();
        assertFalse(mixed.contains("<textarea"));
        assertTrue(mixed.contains("Edit it with etcdctl."));
    }

    @Test
    void pagesOfOthersMayNotSendForms() throws Exception {
        try (LocalServer open =
                LocalServer.start(new ManualClock(), TestSettings.withCorsOrigins(java.util.List.of("*")))) {
            String form = "action=create&name=x&value=1";
            for (String origin : new String[] {"http://elsewhere.example", "null"}) {
                HttpRequest.Builder request = HttpRequest.newBuilder(open.uri("/keys"))
                        .header("Origin", origin)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form));
                assertEquals(403, send(request.header("Accept", HTML)).statusCode(), origin);
            }
            assertEquals(
                    404, send(HttpRequest.newBuilder(open.uri("/v2/keys/x"))).statusCode());
        }
    }

    @Test
    void usersSeeWhatTheyMayAndTheirSessionsCountForPagesAlone() throws Exception {
        put("/v2/keys/team/note", "ours");
        put("/v2/keys/secret", "theirs");
        json("/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"roots\"}");
        json("/v2/auth/roles/team", """
                {"role":"team","permissions":{"kv":{"read":["/team/*"],"write":["/team/*"]}}}""");
        json("/v2/auth/users/ann", "{\"user\":\"ann\",\"password\":\"anns\",\"roles\":[\"team\"]}");
        json("/v2/auth/roles/guest", "{\"role\":\"guest\",\"permissions\":{\"kv\":{\"read\":[],\"write\":[]}}}");
        json("/v2/auth/enable", "");

        HttpResponse<String> guest = get("/keys");
        assertEquals(403, guest.statusCode());
        assertTrue(guest.body().contains("Guests cannot read /"));
        assertEquals(
                403, post("/log-in", Map.of("name", "ann", "password", "no")).statusCode());

        HttpResponse<String> entered = post("/log-in", Map.of("name", "ann", "password", "anns", "back", "/keys/team"));
        assertEquals("/keys/team", entered.headers().firstValue("Location").orElseThrow());
        String cookie = entered.headers().firstValue("Set-Cookie").orElseThrow();
        assertTrue(cookie.contains("HttpOnly") && cookie.contains("SameSite=Strict"), cookie);
        String session = cookie.substring(0, cookie.indexOf(';'));

        assertTrue(get("/keys/team", session).body().contains("Log out ann"));
        assertTrue(get("/keys/team", session).body().contains("New key"), "ann may write what is in it");
        assertTrue(get("/keys/team/note", session).body().contains("<textarea"));
        HttpResponse<String> refused = get("/keys/secret", session);
        assertEquals(403, refused.statusCode());
        assertTrue(refused.body().contains("ann cannot read /secret"));
        assertTrue(refused.body().contains("href=\"/keys/team\""), "what ann may read");
        assertFalse(refused.body().contains("theirs"));
        HttpRequest.Builder api =
                HttpRequest.newBuilder(server.uri("/v2/keys/team/note")).header("Cookie", session);
        assertEquals(401, send(api).statusCode());

        HttpRequest open = HttpRequest.newBuilder(server.uri("/keys/team"))
                .header("Accept", "text/event-stream")
                .header("Cookie", session)
                .build();
        Iterator<String> updates =
                browser.send(open, BodyHandlers.ofLines()).body().iterator();
        assertTrue(update(updates).contains("/keys/team/note"));
        HttpRequest.Builder leave = HttpRequest.newBuilder(server.uri("/log-out"))
                .header("Cookie", session)
                .header("Accept", HTML)
                .POST(BodyPublishers.noBody());
        assertEquals(303, send(leave).statusCode());
        assertEquals(403, get("/keys/team", session).statusCode());
        String root = Base64.getEncoder().encodeToString("root:roots".getBytes(StandardCharsets.UTF_8));
        send(HttpRequest.newBuilder(server.uri("/v2/keys/team/note"))
                .header("Authorization", "Basic " + root)
                .DELETE());
        assertTrue(update(updates).contains("Guests cannot read /team"), "what was open shows nothing more");
    }

    @Test
    void historyShowsOnlyKeysThatTheVisitorMayRead() throws Exception {
        List<String> directories = List.of("/present", "/deleted", "/replaced");
        for (String directory : directories) {
            put("/v2/keys" + directory + "/db/password", "correct-horse");
            put("/v2/keys" + directory + "/motd", "good-morning");
        }
        for (String directory : List.of("/deleted", "/replaced")) {
            URI uri = server.uri("/v2/keys" + directory + "?recursive=true");
            assertEquals(200, send(HttpRequest.newBuilder(uri).DELETE()).statusCode());
        }
        put("/v2/keys/replaced", "a-file");
        json("/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"roots\"}");
        json("/v2/auth/roles/guest", """
                {"role":"guest","permissions":{"kv":{"write":[],"read":
                ["/present","/present/motd","/deleted","/deleted/motd","/replaced","/replaced/motd"]}}}""");
        json("/v2/auth/enable", "");

        for (String directory : directories) {
            String page = get("/keys" + directory + "?changes=all").body();
            assertTrue(page.contains("good-morning"), page);
            assertFalse(page.contains("correct-horse") || page.contains("db/password"), page);
            assertFalse(page.contains("1 key"), "the size of a directory that the visitor may not list");
        }
    }

    private static String update(Iterator<String> lines) {
        String line = lines.next();
        while (!line.startsWith("data: ")) {
            line = lines.next();
        }
        return line;
    }

    private static String index(String page) {
        Matcher index = INDEX.matcher(page);
        assertTrue(index.find(), page);
        return index.group(1);
    }

    private String value(String key) throws Exception {
        return send(HttpRequest.newBuilder(server.uri("/v2/keys" + key))).body();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return get(path, "none=0");
    }

    private HttpResponse<String> get(String path, String cookie) throws Exception {
        return send(
                HttpRequest.newBuilder(server.uri(path)).header("Accept", HTML).header("Cookie", cookie));
    }

    private HttpResponse<String> post(String path, Map<String, String> fields) throws Exception {
        return send(HttpRequest.newBuilder(server.uri(path))
                .header("Accept", HTML)
                .header("Origin", server.uri("").toString())
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(fields.entrySet().stream()
                        .map(field ->
                                field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&")))));
    }

    private void put(String path, String value) throws Exception {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(server.uri(path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .PUT(BodyPublishers.ofString("value=" + URLEncoder.encode(value, StandardCharsets.UTF_8))));
        assertTrue(answer.statusCode() < 300, answer.body());
    }

    private void json(String path, String body) throws Exception {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(server.uri(path))
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(body)));
        assertTrue(answer.statusCode() < 300, answer.body());
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return browser.send(request.build(), BodyHandlers.ofString());
    }
}

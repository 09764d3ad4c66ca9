package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.fixture.ManualClock;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The size of a page does not grow with what is stored or requested.
class ConsoleLimitsTest {
    private static final int MB = 1 << 20;

    private static HttpClient browser;
    private static LocalServer server;

    @BeforeAll
    static void start() throws Exception {
        browser = HttpClient.newHttpClient();
        server = LocalServer.start(new ManualClock());
    }

    @AfterAll
    static void stop() {
        server.close();
        browser.close();
    }

    @Test
    void depthIsLimitedAsInTheApi() throws Exception {
        assertEquals(400, get("/keys" + "/a".repeat(10_000)).statusCode());
        HttpResponse<String> deep = get("/keys" + "/a".repeat(1_001));
        assertEquals(400, deep.statusCode());
        assertTrue(deep.body().contains("1001 levels"), deep.body());

        HttpResponse<String> deepest = get("/keys" + "/a".repeat(1_000));
        assertEquals(404, deepest.statusCode());
        assertTrue(deepest.body().length() < 100_000);

        long index = server.keyspace().index();
        assertEquals(
                400,
                post("/keys", "action=create&value=1&name=" + "b/".repeat(1_001))
                        .statusCode());
        assertEquals(index, server.keyspace().index());
    }

    @Test
    void historyIsPagedAndComplete() throws Exception {
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            written.addFirst(Long.toString(set("/history/" + i % 3, "\"".repeat(9_000))));
        }
        assertEquals(written, follow("/keys/history?changes=all", "Older changes", "id=\"change-(\\d+)\""));
    }

    @Test
    void longNamesShortenListsAndSearches() throws Exception {
        List<String> names = IntStream.range(10, 50).mapToObj(Integer::toString).toList();
        names.forEach(name -> set("/names/" + name + "x".repeat(name.equals("20") ? 500_000 : 3_000), "v"));
        String row = "id=\"key/names/(\\d+)";
        assertEquals(names, follow("/keys/names", "More keys", row));
        assertEquals(names, follow("/keys/names?search=x", "Continue search", row));

        HttpResponse<String> tooLong = get("/keys/names/20" + "x".repeat(500_000));
        assertEquals(400, tooLong.statusCode());
        assertTrue(tooLong.body().contains("4096 characters"), tooLong.body());
        assertEquals(400, get("/keys/names?search=" + "x".repeat(50_000)).statusCode());
    }

    @Test
    void formattedCopiesAreLeftOutWhenTheyAreTooLarge() throws Exception {
        set("/json/small", "{\"a\":[1,2]}");
        assertTrue(get("/keys/json/small").body().contains("id=\"yaml\""));
        for (String value : List.of(
                "{\"a\":".repeat(990) + "[" + "{},".repeat(28_000) + "1]" + "}".repeat(990),
                "{\"a\":".repeat(90) + "[" + "{\"b\":1},".repeat(10_000) + "1]" + "}".repeat(90),
                "{} {}",
                "{\"a\":[1,")) {
            set("/json/large", value);
            HttpResponse<String> page = get("/keys/json/large");
            assertEquals(200, page.statusCode());
            assertTrue(page.body().length() < MB);
            assertFalse(page.body().contains("id=\"yaml\"") || page.body().contains("id=\"json\""));
        }
    }

    @Test
    void formNeverHoldsPartOfAValue() throws Exception {
        String whole = "x".repeat(100_000);
        long index = set("/edit", whole);
        assertTrue(get("/keys/edit").body().contains("\n" + whole + "</textarea>"));

        HttpResponse<String> refused =
                post("/keys/edit", "action=save&index=" + index + "&ttl=no&value=" + whole.repeat(3));
        assertEquals(400, refused.statusCode());
        assertTrue(refused.body().contains("not a valid TTL"));
        assertFalse(refused.body().contains("<textarea"));
        assertEquals(
                400,
                post("/keys/edit", "action=save&index=" + index + "&value=%zz").statusCode());
        assertEquals(index, server.keyspace().index());

        set("/edit", whole + "y");
        String page = get("/keys/edit").body();
        assertTrue(page.contains("1 more characters are not shown"));
        assertFalse(page.contains("<textarea"));
    }

    @Test
    void updateIsJsonWithThePagesHtml() throws Exception {
        String value = "\\ \u0001 é\n" + "😀".repeat(5_000);
        set("/live", value);
        HttpRequest open = HttpRequest.newBuilder(server.uri("/keys/live"))
                .header("Accept", "text/event-stream")
                .build();
        try (Stream<String> lines = browser.send(open, BodyHandlers.ofLines()).body()) {
            String data =
                    lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow();
            String html = new ObjectMapper()
                    .readTree(data.substring("data: ".length()))
                    .get("html")
                    .asText();
            assertTrue(html.contains(value));
            assertTrue(get("/keys/live").body().contains(html));
        }
    }

    /// The rows of a page and of all that follow it, which must be several.
    private static List<String> follow(String first, String link, String row) throws Exception {
        Pattern next = Pattern.compile("href=\"([^\"]*)\">" + link);
        List<String> rows = new ArrayList<>();
        List<String> addresses = new ArrayList<>(List.of(first));
        for (int i = 0; i < addresses.size() && i < 100; i++) {
            String page = get(addresses.get(i)).body();
            assertTrue(page.length() < MB, page.length() + " characters");
            Pattern.compile(row).matcher(page).results().forEach(found -> rows.add(found.group(1)));
            next.matcher(page)
                    .results()
                    .forEach(found ->
                            addresses.add(found.group(1).replace("&#x3D;", "=").replace("&amp;", "&")));
        }
        assertTrue(addresses.size() > 1);
        return rows;
    }

    private static long set(String key, String value) {
        var write = server.keyspace().submit(new Command.Set(Key.of(key), false, value, null, false));
        return assertInstanceOf(Event.class, write.join()).index();
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return send(HttpRequest.newBuilder(server.uri(path)));
    }

    private static HttpResponse<String> post(String path, String form) throws Exception {
        return send(HttpRequest.newBuilder(server.uri(path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form)));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return browser.send(request.header("Accept", "text/html").build(), BodyHandlers.ofString());
    }
}

package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/// The pages of three members, as somebody sees them in a real browser.
@Tag("ci")
class ConsoleIT extends InBrowser {
    private static StaticCluster cluster;
    private static V2Client client;
    private static String url;
    private static boolean v3Started;

    @BeforeAll
    static void start() {
        cluster = StaticCluster.start(List.of(Image.current().program("etcd").toString()), directory, 3);
        MemberWaits.published(cluster);
        client = cluster.client(0);
        url = cluster.clientUrl(0);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void membersComeAndGoByThemselves() {
        browser.open(url + "/");
        browser.await("h1", "All 3 members are healthy");
        Eventually.await(
                "one leader on the page", () -> browser.all(".members .pill").size() == 1);
        Eventually.await(
                "the details of all members", () -> browser.all(".members dl").size() == 3);
        browser.pictures(PICTURES, "members");

        cluster.process(2).kill();
        browser.await("h1", "2 of 3 members are reachable");
        browser.await(".members .error", "if it is permanently lost: etcdctl member remove");
        assertTrue(browser.text("#status").contains("If another member fails, quorum is lost and writes stop."));
        browser.pictures(PICTURES, "member-lost");
        cluster.process(1).kill();
        browser.await("h1", "1 of 3 members are reachable; quorum requires 2");

        cluster.restart(1);
        cluster.restart(2);
        browser.await("h1", "All 3 members are healthy");
        cluster.awaitHealthy();
    }

    @Test
    void clientsOfOtherMembersAppearByThemselves() throws Exception {
        browser.open(url + "/");
        browser.find("nav a[href='/clients']").click();
        browser.await("h1", "Clients");

        HttpRequest watch = HttpRequest.newBuilder(
                        URI.create(cluster.clientUrl(1) + "/v2/keys/%3Cb%3Ebusy/key?wait=true"))
                .header("X-Forwarded-For", "<i>192.0.2.7")
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var _ = http.sendAsync(watch, BodyHandlers.discarding());
            try {
                browser.await("#clients", "<i>192.0.2.7 via 127.0.0.1");
                browser.await("#clients", "/<b>busy/ 100%");
                browser.await("#clients .watches", "1");
                browser.pictures(PICTURES, "clients");
            } finally {
                http.shutdownNow();
            }
        }

        cluster.process(2).kill();
        browser.await(".gap", "did not respond");
        cluster.restart(2);
        cluster.awaitHealthy();
    }

    @Test
    void twentyClientsFitOnAScreen() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < 25; i++) {
                HttpRequest read = HttpRequest.newBuilder(URI.create(url + "/v2/keys/" + "long".repeat(i) + "/key"))
                        .header(
                                "X-Forwarded-For",
                                i % 2 == 0 ? "192.0.2." + (100 + i) : "2001:db8:aaaa:bbbb:cccc:dddd:eeee:" + i)
                        .build();
                http.send(read, BodyHandlers.discarding());
            }
        }
        browser.screen(1280, 800);
        browser.open(url + "/clients");
        browser.await("#clients", "192.0.2.124");

        assertEquals(true, browser.run("""
                const table = document.getElementById('clients');
                return table.tBodies[0].rows[19].getBoundingClientRect().bottom <= innerHeight
                    && table.offsetWidth <= table.parentElement.clientWidth;"""));
        browser.pictures(PICTURES, "many-clients");
    }

    @Test
    void keyIsMadeByKeyboardAndNobodyIsOverwrittenInSilence() throws Exception {
        browser.open(url + "/keys");
        browser.tabTo("summary New key");
        browser.press(Keys.ENTER);
        browser.tabTo("input Name");
        browser.press("web/greeting", Keys.TAB, "hello", Keys.ENTER, "world");
        browser.tabTo("button Save");
        browser.press(Keys.ENTER);
        browser.await("h1", "greeting");
        assertEquals(url + "/keys/web/greeting", browser.url());
        assertEquals("hello\nworld", browser.text("#text"));

        browser.find("#form summary").click();
        browser.find("#value").clear();
        browser.find("#value").sendKeys("mine");
        client.set("/web/greeting", "theirs");
        browser.await("#text", "theirs");
        assertEquals("mine", browser.find("#value").getDomProperty("value"), "an open form stays");
        browser.find("#form button").click();
        browser.await("#error", "Another client modified this key.");
        browser.pictures(PICTURES, "key-changed-meanwhile");
        // the status is 409, which the browser mentions
        assertEquals(1, browser.complaints().size());
        browser.find("#form button").click();
        browser.await("#text", "mine");

        browser.all("details.card summary").getLast().click();
        browser.find("button.danger").click();
        browser.await("h1", "web");
        browser.await(".changes", "deleted");
        assertEquals(404, client.get("/v2/keys/web/greeting").status());
    }

    @Test
    void directoriesOpenInPlaceAndFollowWhatOthersDo() throws Exception {
        client.set("/tree/a/b/deep", "1");
        browser.open(url + "/keys");
        browser.find("details[data-below='/keys/tree'] summary").click();
        browser.await("details[data-below='/keys/tree/a'] summary", "a/");
        browser.find("details[data-below='/keys/tree/a'] summary").click();
        browser.await("details[data-below='/keys/tree/a/b'] summary", "b/ 1 key");
        client.set("/tree/a/late", "{\"port\":80}");
        browser.await("details[data-below='/keys/tree/a']", "late");
        browser.pictures(PICTURES, "keys");

        browser.find("#search").sendKeys("LATE", Keys.ENTER);
        browser.await("#tree", "tree/a/late");
        browser.find("#tree a").click();
        browser.await("h1", "late");
        browser.all("summary").getFirst().click();
        assertTrue(browser.text("#json").contains("\"port\" : 80"));
        browser.pictures(PICTURES, "key");
    }

    @Test
    void expiryCountsDownToTheEndOfTheKey() throws Exception {
        client.put("/v2/keys/long?ttl=100", "x");
        browser.open(url + "/keys/long");
        String before = browser.text("time");
        Eventually.await("the next second", Duration.ofMinutes(1), () -> !browser.text("time")
                .equals(before));
        // The TTL starts once the page is open: a page for an expired key has status 404, which the browser mentions.
        client.set("/short", "x");
        browser.open(url + "/keys/short");
        client.put("/v2/keys/short?ttl=3", "x");
        browser.await(".lead", "Key not found.");
        browser.await(".changes", "expired");
    }

    @Test
    void readingNeedsNoScript() throws Exception {
        client.set("/plain/%3Cb%3Ebold", "<script>document.title='pwned'</script>");
        browser.scripts(false);
        browser.open(url + "/");
        browser.find("nav a[href='/keys']").click();
        browser.await("details[data-below='/keys/plain'] summary", "plain/");
        browser.find("details[data-below='/keys/plain'] summary").click();
        browser.find("details[data-below='/keys/plain'] a").click();
        browser.await("h1", "plain");
        browser.all("#tree a").getFirst().click();
        browser.await("h1", "bold");

        assertEquals("<script>document.title='pwned'</script>", browser.text("#text"));
        assertTrue(browser.title().startsWith("/plain/<b>bold"), browser.title());
        assertTrue(browser.text("noscript").contains("Reload the page"));
    }

    @Test
    void usersLogInAndSeeWhatTheyMay() throws Exception {
        client.set("/team/note", "ours");
        json("users/root", "{\"user\":\"root\",\"password\":\"roots\"}", "");
        json("roles/team", "{\"role\":\"team\",\"permissions\":{\"kv\":{\"read\":[\"/team/*\"]}}}", "");
        json("users/ann", "{\"user\":\"ann\",\"password\":\"anns\",\"roles\":[\"team\"]}", "");
        json("roles/guest", "{\"role\":\"guest\",\"permissions\":{\"kv\":{\"read\":[],\"write\":[]}}}", "");
        json("enable", "", "");
        try {
            browser.open(url + "/keys/team");
            browser.await("h1", "Guests cannot read /team");
            browser.all("nav a").getLast().click();
            browser.await("h1", "Log in");
            logIn("ann", "wrong");
            browser.await("#error", "Invalid username or password.");
            browser.pictures(PICTURES, "log-in");
            logIn("ann", "anns");
            browser.await("h1", "team");
            assertEquals(url + "/keys/team", browser.url());
            assertEquals(0, browser.all("textarea").size(), "ann may not write");

            browser.open(url + "/keys");
            browser.await("h1", "ann cannot read /");
            browser.pictures(PICTURES, "refused");
            browser.find("nav button").click();
            browser.await("nav a", "Log in");
            browser.open(url + "/keys/team");
            browser.await("h1", "Guests cannot read /team");
            // what is refused has status 403, which the browser mentions
            assertEquals(4, browser.complaints().size());

            browser.open(url + "/clients");
            logIn("ann", "anns");
            browser.await("nav button", "Log out ann");
            assertEquals(0, browser.all("#clients").size(), "ann is no administrator");
            logIn("root", "roots");
            browser.await("h1", "Clients");
            browser.find("nav a[href='/kv']").click();
            browser.await("h1", "All v3 keys");
            assertEquals(2, browser.complaints().size());
            browser.find("nav button").click();
            browser.await("h1", "Log in");
        } finally {
            browser.complaints();
            HttpRequest.Builder off = HttpRequest.newBuilder().DELETE();
            assertEquals(200, send(off, "enable", "root:roots").statusCode());
        }
    }

    @Test
    void v3KeyIsBrowsedEditedAndComparedAndKeepsItsLease() throws Exception {
        v3("lease/grant", "{'ID':255,'TTL':3600}");
        putV3("/shop/web/config", "\r\nport=80\r\nhost=<b>é</b>\r\n".getBytes(StandardCharsets.UTF_8), 255);
        putV3("/shop/images/logo", new byte[40_000], 0);
        browser.open(url + "/");
        browser.find("nav a[href='/kv']").click();
        browser.await("h1", "All v3 keys");
        follow("/shop/", "/shop/");
        browser.find("#prefix").sendKeys("w", Keys.ENTER);
        browser.await("h1", "/shop/w");
        follow("web/", "/shop/web/");
        browser.pictures(PICTURES, "v3-keys");
        follow("config", "/shop/web/config");

        browser.find("#form summary").click();
        browser.find("#value").sendKeys("tls=on", Keys.ENTER);
        putV3("/shop/web/config", "theirs".getBytes(StandardCharsets.UTF_8), 255);
        browser.find("#form button").click();
        browser.await("#error", "Another client modified this key.");
        // the status is 409, which the browser mentions
        assertEquals(1, browser.complaints().size());
        browser.find("#form button").click();
        browser.await("#text", "tls=on");
        JsonNode stored = getV3("/shop/web/config");
        assertEquals(
                "\r\nport=80\r\nhost=<b>é</b>\r\ntls=on\r\n",
                new String(stored.path("value").binaryValue(), StandardCharsets.UTF_8));
        assertEquals(255, stored.path("lease").asLong());
        assertEquals("00000000000000ff", browser.text("#lease"));
        browser.pictures(PICTURES, "v3-key");

        browser.find(".revisions a").click();
        browser.await("h1", "Revision");
        assertEquals("- theirs", browser.text(".diff del"));
        browser.pictures(PICTURES, "v3-revision");

        browser.open(url + "/kv?prefix=/shop/");
        follow("What uses the most space?", "Space used by /shop/");
        assertEquals("images/", browser.text(".sizes tbody a"));
        browser.pictures(PICTURES, "v3-space");
    }

    @Test
    void v3BinaryValueSurvivesItsForm() throws Exception {
        byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        putV3("/binary/a\0\n", bytes, 0);
        browser.open(url + "/kv?prefix=/binary/");
        follow("a\\x00\\n", "/binary/a");
        assertTrue(browser.text("#text").startsWith("0000  00 01 02"));
        browser.find("#form summary").click();
        browser.find("#form button").click();
        browser.await(".revisions", "The value is unchanged.");
        assertArrayEquals(bytes, getV3("/binary/a\0\n").path("value").binaryValue());

        browser.find("#delete summary").click();
        browser.find("button.danger").click();
        browser.await(".lead", "Key not found.");
        assertTrue(getV3("/binary/a\0\n").isMissingNode());
    }

    @Test
    void v3UsersLogInAndSeeWhatTheyMay() throws Exception {
        putV3("/crew/note", "ours".getBytes(StandardCharsets.UTF_8), 0);
        v3("auth/user/add", "{'name':'root','password':'roots'}");
        v3("auth/user/grant", "{'user':'root','role':'root'}");
        v3("auth/role/add", "{'name':'crew'}");
        v3(
                "auth/role/grant",
                "{'name':'crew','perm':{'key':'%s','range_end':'%s'}}".formatted(base64("/crew/"), base64("/crew0")));
        v3("auth/user/add", "{'name':'bob','password':'bobs'}");
        v3("auth/user/grant", "{'user':'bob','role':'crew'}");
        v3("auth/enable", "{}");
        try {
            browser.open(url + "/kv");
            logIn("bob", "wrong");
            browser.await("#error", "Invalid username or password.");
            logIn("bob", "bobs");
            browser.await("h1", "bob cannot read these keys");
            follow("/crew/*", "/crew/");
            follow("note", "/crew/note");
            assertEquals(0, browser.all("textarea").size(), "bob may not write");
            browser.find("nav button").click();
            browser.await("h1", "Log in");
            // what is refused has status 403, which the browser mentions
            assertEquals(4, browser.complaints().size());

            browser.open(url + "/clients");
            logIn("bob", "bobs");
            browser.await("#error", "or no root role.");
            logIn("root", "roots");
            browser.await("#clients", "bob");
            browser.find("nav a[href='/kv']").click();
            browser.await("h1", "All v3 keys");
            browser.find("nav button").click();
            browser.await("h1", "Log in");
            assertEquals(3, browser.complaints().size());
        } finally {
            String token = v3("auth/authenticate", "{'name':'root','password':'roots'}")
                    .path("token")
                    .asText();
            HttpRequest off = HttpRequest.newBuilder(URI.create(url + "/v3/auth/disable"))
                    .header("Authorization", token)
                    .POST(BodyPublishers.noBody())
                    .build();
            try (HttpClient http = HttpClient.newHttpClient()) {
                assertEquals(200, http.send(off, BodyHandlers.discarding()).statusCode());
            }
        }
    }

    @Test
    void pagesHaveLandmarksNamesAndContrastAndFitAPhone() throws Exception {
        client.set("/fit/a-rather-long-name.of-some-host.rack-12.eu-central.example", "v".repeat(300));
        String v3Key = "/fit/a-rather-long-name.of-some-host.rack-12.eu-central.example";
        putV3(v3Key, "v".repeat(300).getBytes(StandardCharsets.UTF_8), 0);
        putV3(v3Key, new byte[100], 0);
        for (String path : List.of(
                "/",
                "/keys",
                "/clients",
                "/keys/fit",
                "/keys/fit/a-rather-long-name.of-some-host.rack-12.eu-central.example",
                "/kv?prefix=/fit/",
                "/kv/key?key=" + v3Key,
                "/kv/revision?key=" + v3Key,
                "/kv/space?prefix=/fit/")) {
            browser.phone(false);
            browser.open(url + path);
            // From the bottom: an opened directory loads its keys later, which moves everything below it.
            browser.all("summary").reversed().forEach(WebElement::click);
            for (boolean dark : new boolean[] {false, true}) {
                browser.dark(dark);
                assertEquals("[]", browser.run(Accessibility.FAULTS), path + " dark=" + dark);
            }
            browser.phone(true);
            assertEquals(
                    true,
                    browser.run("return document.documentElement.scrollWidth <= window.innerWidth"),
                    () -> path + " is wider than a phone");
        }
    }

    private static void follow(String link, String headline) {
        browser.all("main a").stream()
                .filter(each -> each.getText().equals(link))
                .findFirst()
                .orElseThrow()
                .click();
        browser.await("h1", headline);
    }

    private static void putV3(String key, byte[] value, long lease) throws IOException {
        v3(
                "kv/put",
                "{'key':'%s','value':'%s','lease':%d}"
                        .formatted(base64(key), Base64.getEncoder().encodeToString(value), lease));
    }

    private static JsonNode getV3(String key) throws IOException {
        return v3("kv/range", "{'key':'" + base64(key) + "'}").path("kvs").path(0);
    }

    // The first write starts the v3 services and store, which can outlast the client's timeout on a busy machine.
    private static boolean startV3() throws IOException {
        return client.postJson("/v3/kv/deleterange", "{\"key\":\"eA==\"}").ok();
    }

    private static JsonNode v3(String path, String json) throws IOException {
        if (!v3Started) {
            Eventually.await("the v3 API", ConsoleIT::startV3);
            v3Started = true;
        }
        V2Client.Reply reply = client.postJson("/v3/" + path, json.replace('\'', '"'));
        assertTrue(reply.ok(), reply::toString);
        return reply.json();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void logIn(String name, String password) {
        browser.find("#name").clear();
        browser.find("#name").sendKeys(name);
        browser.find("#password").sendKeys(password, Keys.ENTER);
    }

    private static void json(String path, String body, String user) throws Exception {
        HttpRequest.Builder put = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(body));
        int status = send(put, path, user).statusCode();
        assertTrue(status < 300, path + " " + status);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String path, String user)
            throws IOException, InterruptedException {
        String pair = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        if (!user.isEmpty()) {
            request.header("Authorization", "Basic " + pair);
        }
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.uri(URI.create(url + "/v2/auth/" + path)).build(), BodyHandlers.ofString());
        }
    }
}

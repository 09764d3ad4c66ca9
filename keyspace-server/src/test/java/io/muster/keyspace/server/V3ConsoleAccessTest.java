package io.muster.keyspace.server;

import static io.muster.keyspace.server.V3Browser.assertShows;
import static io.muster.keyspace.server.V3Browser.base64;
import static io.muster.keyspace.server.V3Browser.expect;
import static io.muster.keyspace.server.V3Browser.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The v3 pages admit whom the v3 API admits.
@Tag("integration")
class V3ConsoleAccessTest {
    private static final List<String> SECRET_PAGES = List.of(
            "/kv",
            "/kv?prefix=/private/",
            "/kv?prefix=/&from=/private/&end=/team0",
            "/kv/key?key=/private/a",
            "/kv/key?key=/private/deleted&before=100",
            "/kv/revision?key=/private/a",
            "/kv/space",
            "/kv/space?prefix=/private/");

    private Servers servers;
    private Place place;
    private V3Browser browser;

    @BeforeEach
    void prepare(@TempDir Path root) {
        servers = new Servers(root);
        place = servers.place("m");
        browser = new V3Browser(servers, place);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void usersSeeAndChangeOnlyWhatTheirRolesPermit() throws Exception {
        start();
        long secret = putSecrets();
        long readOnly = browser.put("/ranged/b/1", "outside");
        browser.put("/ranged/b/2", "inside");
        enableV3();
        assertSecretsHidden("<h1>Log in</h1>");
        assertShows(browser.save(403, "/team/a", 0, "typed"), "<h1>Log in</h1>", ">typed</code>");

        browser.logIn(303, "ann", "anns");
        assertSecretsHidden("ann cannot read these keys");
        assertFalse(browser.save(403, "/private/a", secret, "mine").contains("hunter2"));
        browser.delete(403, "/private/a", secret);
        browser.save(403, "/ranged/b/2", readOnly + 1, "mine");
        assertEquals("hunter2", browser.value("/private/a"));
        browser.save(303, "/team/a", 0, "mine");
        assertShows(browser.get(200, "/kv/space?prefix=/team/"), "<dt>Keys</dt><dd>1</dd>");

        String page = browser.get(200, find(browser.get(403, "/kv"), "href=\"([^\"]*)\">Keys from"));
        for (String link : List.of("/ranged/", "b/")) {
            page = browser.get(200, find(page, "href=\"([^\"]*)\">" + link + "<"));
        }
        assertShows(page, "inside");
        assertFalse(page.contains("outside") || page.contains("<textarea"));

        browser.api("auth/user/revoke", "{'name':'ann','role':'team'}");
        browser.get(403, "/kv/key?key=/team/a");
    }

    @Test
    void sessionsEndWithTheirTokenAndGuessesAreLimitedTogetherWithTheApi() throws Exception {
        start();
        enableV3();
        HttpResponse<String> response =
                browser.post("/kv/log-in", "name", "ann", "password", "anns", "back", "//other.example/kv");
        assertEquals("/kv", response.headers().firstValue("Location").orElseThrow());
        browser.get(200, "/kv?prefix=/team/");
        String session = browser.cookie;
        expect(303, browser.post("/kv/log-out"));
        browser.cookie = session;
        browser.get(403, "/kv?prefix=/team/");

        browser.logIn(303, "ann", "anns");
        browser.api("auth/user/changepw", "{'name':'ann','password':'new'}");
        assertShows(browser.get(403, "/kv?prefix=/team/"), "Your session has expired.");

        for (int i = 0; i < 10; i++) {
            assertShows(browser.logIn(403, "ann", "wrong" + i), "Invalid username or password.");
        }
        // One more guess is allowed every 10 s, but neither way has ten of its own.
        List<Integer> onApi = new ArrayList<>();
        List<Integer> onPage = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            onApi.add(browser.attempt("auth/authenticate", "{'name':'ann','password':'api" + i + "'}")
                    .statusCode());
            onPage.add(browser.post("/kv/log-in", "name", "ann", "password", "page" + i)
                    .statusCode());
        }
        assertTrue(onApi.contains(429) && onPage.contains(429), onApi + " " + onPage);
    }

    @Test
    void withV2AuthOnlyItsRootIsAdmitted() throws Exception {
        start();
        putSecrets();
        for (String user : List.of("root", "eve")) {
            String json = "{\"user\":\"" + user + "\",\"password\":\"v2\"}";
            expect(201, servers.send("PUT", place, "/v2/auth/users/" + user, "application/json", json));
        }
        expect(200, servers.send("PUT", place, "/v2/auth/enable", "application/json", ""));
        assertSecretsHidden("<h1>Log in</h1>");
        expect(303, browser.post("/log-in", "name", "eve", "password", "v2"));
        assertSecretsHidden("<h1>Log in</h1>");
        assertShows(browser.logIn(403, "eve", "v2"), "a v2 user with the root role");

        browser.logIn(303, "root", "v2");
        assertShows(browser.get(200, "/kv/key?key=/private/a"), "hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v2", "v3", "v2 v3"})
    void rootLogsInAndOutOnceOnAnyPage(String apis) throws Exception {
        start();
        putSecrets();
        // v3 authentication closes a v2 API that was never used.
        Eventually.await("a write", () -> servers.put(place, "/a", "1") / 100 == 2);
        enable(apis, "roots");

        for (String base : List.of("", "/kv", "/clients")) {
            expect(303, browser.post(base + "/log-in", "name", "root", "password", "roots"));
            for (String page : List.of("/", "/keys", "/kv/key?key=/private/a", "/clients")) {
                assertShows(browser.get(200, page), "Log out root");
            }

            String session = browser.cookie;
            expect(303, browser.post(base + "/log-out"));
            browser.cookie = session;
            browser.get(apis.contains("v2") ? 403 : 200, "/keys");
            browser.get(403, "/clients");
            browser.get(403, "/kv");
        }
    }

    @Test
    void rootOfOneApiDoesNotBecomeThatOfTheOther() throws Exception {
        start();
        putSecrets();
        enable("v2 v3", "other");

        browser.logIn(303, "root", "roots");
        browser.get(200, "/kv");
        browser.get(403, "/keys");
        browser.get(403, "/clients");
        expect(303, browser.post("/log-out"));

        expect(303, browser.post("/log-in", "name", "root", "password", "other"));
        browser.get(200, "/clients");
        assertSecretsHidden("<h1>Log in</h1>");

        browser.logIn(303, "root", "roots");
        browser.get(200, "/kv");
        browser.get(200, "/keys");

        browser.logIn(303, "ann", "anns");
        browser.get(403, "/keys");
        browser.get(403, "/clients");
    }

    @Test
    void frontPageShowsTheStoreOnlyToAdministrators() throws Exception {
        servers.start(place, "--compat=2.3", "--bcrypt-cost=4", "--quota-backend-bytes=1048576");
        Eventually.await("a write", () -> servers.put(place, "/a", "1") / 100 == 2);
        assertShows(browser.get(200, "/"), "<dt>v3 store</dt><dd>No data<", "<dd>No continuous backup<");
        assertFalse(servers.get(place.clientUrl() + "/metrics").body().contains("etcd_mvcc_"), "v3 is not loaded");

        long revision = browser.put("/large", "x".repeat(300 << 10));
        assertShows(
                browser.get(200, "/"),
                "<dt>v3 revision</dt><dd>" + revision + "<",
                "300.1 KiB in use",
                "1.0 MiB, 29% used");

        enableV3();
        String page = browser.get(200, "/");
        assertShows(page, "href=\"/log-in\">log in<");
        assertFalse(page.contains("<dt>v3") || page.contains("<dt>Quota") || page.contains("<dt>Backup"), page);
        expect(303, browser.post("/log-in", "name", "root", "password", "roots"));
        assertShows(browser.get(200, "/"), "<dt>v3 revision");
    }

    @Test
    void frontPageWithoutV2ShowsTheStoreOnlyToUsers() throws Exception {
        servers.start(place, "--compat=3.4", "--enable-v2=false", "--bcrypt-cost=4");
        Eventually.await(
                "the v3 API",
                () -> browser.attempt("kv/range", "{'key':'YQ=='}").statusCode() == 200);
        assertShows(browser.get(200, "/"), "<dt>v3 revision</dt><dd>1<", "<dt>Quota</dt><dd>None<");

        enableV3();
        String page = browser.get(200, "/");
        assertShows(page, "href=\"/kv\">log in<");
        assertFalse(page.contains("<dt>v3"), page);
        browser.logIn(303, "ann", "anns");
        assertShows(browser.get(200, "/"), "<dt>v3 revision");
    }

    @Test
    void frontPageShowsNoAgeUntilThereIsABackup(@TempDir Path root) throws Exception {
        KeyspaceServer first = servers.start(place);
        Eventually.await("a write", () -> servers.put(place, "/a", "1") / 100 == 2);
        first.close();
        Path obstacle = Files.createFile(root.resolve("obstacle"));
        servers.start(place, "--backup-url=" + obstacle.resolve("backup"), "--backup-max-lag=1s");
        Eventually.await("the lack of a backup", () -> browser.get(200, "/").contains("<dd>No complete backup seen<"));

        Files.delete(obstacle);
        Files.createDirectories(obstacle.resolve("backup"));
        Eventually.await("the age", () -> browser.get(200, "/").matches("(?s).*Backup age</dt><dd>\\d+ s<.*"));
    }

    @Test
    void closedV3HasNoPages() throws Exception {
        KeyspaceServer server = servers.start(place, "--enable-v3=false");
        Eventually.await("a write", () -> servers.put(place, "/a", "1") / 100 == 2);
        assertFalse(browser.get(200, "/keys").contains("/kv"));
        browser.get(404, "/kv");
        browser.save(404, "a", 0, "");
        server.close();

        // An upgrade does not open a member whose v2 data was closed.
        servers.start(place, "--enable-v2=false");
        Eventually.await(
                "the refusal",
                () -> browser.attempt("kv/range", "{'key':'YQ=='}").statusCode() == 412);
        for (String path : List.of("/", "/kv", "/kv/space", "/kv/key?key=a")) {
            assertShows(browser.get(412, path), "the v3 API is closed");
        }
        browser.save(412, "a", 0, "");
    }

    @Test
    void proxyWithoutV3ForwardsNoV3Page() throws Exception {
        start();
        Place proxy = servers.place("p");
        servers.startProxy(proxy, "--proxy=on", "--enable-v3=false", "--initial-cluster=" + place.listed());
        Eventually.await("the proxy", () -> servers.put(proxy, "/a", "1") / 100 == 2);

        browser.get(200, "/kv");
        new V3Browser(servers, proxy).get(404, "/kv");
    }

    private void start() throws Exception {
        servers.start(place, "--bcrypt-cost=4");
        Eventually.await(
                "the v3 API",
                () -> browser.attempt("kv/range", "{'key':'YQ=='}").statusCode() == 200);
    }

    private long putSecrets() throws Exception {
        browser.put("/private/hunter2", "");
        browser.put("/private/deleted", "hunter2");
        browser.api("kv/deleterange", "{'key':'" + base64("/private/deleted") + "'}");
        return browser.put("/private/a", "hunter2");
    }

    private void assertSecretsHidden(String headline) throws Exception {
        for (String address : SECRET_PAGES) {
            String page = browser.get(403, address);
            assertShows(page, headline);
            assertFalse(page.contains("hunter2"), address);
        }
    }

    private void enable(String apis, String v2Password) throws Exception {
        if (apis.contains("v2")) {
            String root = "{\"user\":\"root\",\"password\":\"" + v2Password + "\"}";
            expect(201, servers.send("PUT", place, "/v2/auth/users/root", "application/json", root));
            String guest = "{\"role\":\"guest\",\"permissions\":{\"kv\":{\"read\":[],\"write\":[]}}}";
            expect(201, servers.send("PUT", place, "/v2/auth/roles/guest", "application/json", guest));
            expect(200, servers.send("PUT", place, "/v2/auth/enable", "application/json", ""));
            browser.token = browser.api("auth/authenticate", "{'name':'root','password':'" + v2Password + "'}")
                    .path("token")
                    .asText();
        }
        if (apis.contains("v3")) {
            enableV3();
        }
    }

    private void enableV3() throws Exception {
        browser.api("auth/user/add", "{'name':'root','password':'roots'}");
        browser.api("auth/user/grant", "{'user':'root','role':'root'}");
        browser.api("auth/user/add", "{'name':'ann','password':'anns'}");
        browser.api("auth/role/add", "{'name':'team'}");
        for (List<String> granted : List.of(
                List.of("READWRITE", "/team/", "/team0"),
                List.of("READ", "/ranged/b/2", "/ranged/d"),
                List.of("WRITE", "/private/", "/private0"))) {
            browser.api(
                    "auth/role/grant",
                    "{'name':'team','perm':{'permType':'%s','key':'%s','range_end':'%s'}}"
                            .formatted(granted.get(0), base64(granted.get(1)), base64(granted.get(2))));
        }
        browser.api("auth/user/grant", "{'user':'ann','role':'team'}");
        browser.api("auth/enable", "{}");
        browser.token = browser.api("auth/authenticate", "{'name':'root','password':'roots'}")
                .path("token")
                .asText();
    }
}

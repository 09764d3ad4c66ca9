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
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The v3 pages of a member without the v2 API, as a browser gets them.
@Tag("integration")
class V3ConsoleTest {
    private static final String MORE = "id=\"more\" href=\"([^\"]*?)(#revisions)?\"";
    private static final String TEXTAREA = "<textarea[^>]*>\n(.*)</textarea>";
    private static final String REVISION = "name=\"revision\" value=\"(\\d+)\"";

    private static Servers servers;
    private static Place place;
    private static V3Browser browser;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        servers = new Servers(root);
        place = servers.place("m");
        servers.start(place, "--enable-v2=false");
        browser = new V3Browser(servers, place);
        Eventually.await(
                "the v3 API",
                () -> browser.attempt("kv/range", "{'key':'YQ=='}").statusCode() == 200);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Test
    void worksWithoutV2AndOnlyForBrowsers() throws Exception {
        String members = browser.get(200, "/");

        assertShows(members, "The member is healthy", "v3 keys");
        assertFalse(members.contains("href=\"/keys\""));
        assertShows(browser.get(200, find(members, "stylesheet\" href=\"(.*?)\"")), ".diff");
        browser.get(404, "/keys");
        for (String path : List.of("/", "/kv")) {
            assertEquals(
                    "404 page not found\n",
                    servers.get(place.clientUrl() + path).body());
        }
    }

    @Test
    void saveAndDeleteOverwriteNoConcurrentChange() throws Exception {
        long seen = browser.put("/race", "old");
        long theirs = browser.put("/race", "theirs");

        String refused = browser.save(409, "/race", seen, "mine");
        assertShows(refused, "Another client modified this key.", ">theirs</code>", "\nmine</textarea>");
        assertEquals("" + theirs, find(refused, REVISION));
        assertShows(browser.delete(409, "/race", seen), "Delete again to confirm.", "\ntheirs</textarea>");
        assertShows(browser.save(409, "/race", 0, "mine"), "This key already exists.");
        browser.delete(400, "/race", 0);
        assertEquals("theirs", browser.value("/race"));

        browser.delete(303, "/race", theirs);
        assertShows(browser.save(409, "/race", theirs, "mine"), "This key no longer exists.");
        assertTrue(browser.stored("/race").isMissingNode());
        browser.save(303, "/race", 0, "mine");
        assertEquals("mine", browser.value("/race"));
    }

    @Test
    void rejectedFormKeepsItsRevision() throws Exception {
        long seen = browser.put("/typo", "\0");
        browser.put("/typo", "theirs");

        String page = expect(
                400,
                browser.post(
                        "/kv/key",
                        "action",
                        "save",
                        "key",
                        "/typo",
                        "revision",
                        "" + seen,
                        "escaped",
                        "true",
                        "value",
                        "\\q"));

        assertShows(page, "“\\q” is not a valid escape.", "name=\"escaped\"");
        assertEquals("" + seen, find(page, REVISION));
    }

    @Test
    void saveKeepsTheLease() throws Exception {
        browser.api("lease/grant", "{'ID':4096,'TTL':3600}");
        browser.api("kv/put", "{'key':'" + base64("/leased") + "','lease':4096}");
        String page = browser.get(200, "/kv/key?key=/leased");
        assertShows(page, "0000000000001000", " s of 3600 s");

        browser.save(303, "/leased", Long.parseLong(find(page, REVISION)), "new");

        assertEquals("new", browser.value("/leased"));
        assertEquals(4096, browser.stored("/leased").path("lease").asLong());
    }

    @Test
    void formsPreserveEveryByte() throws Exception {
        String allBytes = IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
        for (String value : List.of(
                "",
                "\na\n",
                "a\r\nb\r\n",
                "a\r\nb\n",
                "a\rb",
                " \\x00 </textarea>&amp;",
                "\u00ef\u00bb\u00bfbom",
                allBytes)) {
            long revision = browser.put("/bytes", value);
            String page = browser.get(200, "/kv/key?key=/bytes");

            expect(
                    303,
                    browser.post(
                            "/kv/key",
                            "action",
                            "save",
                            "key",
                            "/bytes",
                            "revision",
                            "" + revision,
                            "crlf",
                            page.contains("name=\"crlf\"") ? "true" : "",
                            "escaped",
                            page.contains("name=\"escaped\"") ? "true" : "",
                            // as browsers send every text
                            "value",
                            find(page, TEXTAREA).replaceAll("\r\n|\r|\n", "\r\n")));

            assertEquals(value, browser.value("/bytes"));
        }
    }

    @Test
    void keysAreArbitraryBytes() throws Exception {
        for (String name : List.of("..", " a+b%20&c#? ", "\0\n\\\u00ff", "<script>\"", "\u00ff".repeat(1_019))) {
            long revision = browser.put("/odd/" + name, "<img src=x>");
            String list = browser.get(200, "/kv?prefix=/odd/");
            String page = browser.get(200, find(list, "id=\"tree\">\\s*<li><a href=\"(.*?)\""));
            assertFalse((list + page).contains("<img src=x") || (list + page).contains("<script>"));

            browser.delete(303, find(page, "name=\"key\" value=\"(.*?)\""), revision);
            assertTrue(browser.stored("/odd/" + name).isMissingNode(), name);
        }
    }

    @Test
    void longListsAndHistoriesHavePages() throws Exception {
        for (int batch = 0; batch < 25; batch++) {
            String value = base64("v" + batch);
            int first = 1_000 + 10 * batch;
            String puts = IntStream.concat(IntStream.of(0), IntStream.range(first, first + 10))
                    .mapToObj(i -> "{'request_put':{'key':'%s','value':'%s'}}".formatted(base64("/many/" + i), value))
                    .collect(Collectors.joining(","));
            browser.api("kv/txn", "{'success':[" + puts + "]}");
        }

        String list = browser.get(200, "/kv?prefix=/many/");
        String rest = browser.get(200, find(list, MORE));
        assertShows(list, ">1198</a>");
        assertShows(rest, ">1199</a>", ">1249</a>", "only keys from “/many/1199”");
        assertFalse(list.contains(">1199</a>") || rest.contains(">1198</a>") || rest.contains("More keys"));
        assertShows(browser.get(200, "/kv/space?prefix=/many/"), "The largest 50 of 251 prefixes and keys.");

        String newest = browser.get(200, "/kv/key?key=/many/0");
        String oldest = browser.get(200, find(newest, MORE));
        assertShows(newest, "<del>- v23</del><ins>+ v24</ins>", "<ins>+ v5</ins>");
        assertShows(oldest, "<ins>+ v4</ins>", "<strong>created</strong>");
        assertFalse(newest.contains("+ v4<") || oldest.contains("+ v5<") || oldest.contains("Older revisions"));
    }

    @Test
    void compactedHistoryIsNamed() throws Exception {
        long first = browser.put("/compacted", "1");
        long second = browser.put("/compacted", "2");
        long compacted = browser.put("/other", "");
        browser.api("kv/compaction", "{'revision':" + compacted + "}");

        assertShows(browser.get(200, "/kv/key?key=/compacted"), "before revision " + compacted + " is compacted");
        String revision = "/kv/revision?key=/compacted&revision=";
        assertShows(browser.get(200, revision + second), "The previous version is compacted.", ">2</code>");
        assertShows(browser.get(400, revision + first), "has been compacted");
        assertShows(browser.get(400, revision + (compacted + 1_000)), "future revision");
    }

    @Test
    void largeValuesAndKeysGiveSmallPagesThatSaySo() throws Exception {
        browser.put("/large/value", "\0".repeat(1_500_000));
        browser.put("/large/value", "<".repeat(1_500_000));
        browser.put("/large/" + "k".repeat(1_000_000), "");

        String key = browser.get(200, "/kv/key?key=/large/value");
        String revision = browser.get(200, "/kv/revision?key=/large/value");
        String list = browser.get(200, "/kv?prefix=/large/");

        assertShows(key, "Not shown: 1,400,000 more bytes.", "too large for a form", "too large to compare");
        assertFalse(key.contains("<textarea"));
        assertShows(revision, "Only the beginning of the difference is shown.");
        assertShows(list, "keys too long for the console");
        assertShows(browser.get(200, find(list, MORE)), "1.4 MiB");
        assertTrue(key.length() + revision.length() + list.length() < 2_000_000);
    }

    @Test
    void badRequestsAreExplainedAndChangeNothing() throws Exception {
        assertShows(browser.get(400, "/kv/key"), "A key name is required.");
        assertShows(browser.get(400, "/kv?prefix=%5Cq"), "not a valid escape");
        assertShows(browser.get(400, "/kv/key?key=" + "k".repeat(1_025)), "limited to keys of 1,024 bytes");
        assertShows(browser.get(400, "/kv/revision?key=k&revision=-1"), "must be a revision number");
        assertShows(browser.get(200, "/kv?prefix=a&from=z"), "No keys.");
        assertShows(browser.save(400, "", 0, "typed"), "A key name is required.", ">typed</code>");
        expect(400, browser.post("/kv/key", "action", "save", "key", "/bad"));
        expect(
                403,
                servers.send(browser.form("/kv/key", "action", "save", "key", "/bad", "value", "")
                        .header("Origin", "http://other.example")
                        .build()));
        browser.get(404, "/kv/key?key=/bad");
    }
}

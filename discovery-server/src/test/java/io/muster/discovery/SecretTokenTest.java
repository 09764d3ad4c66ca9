package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A token with two URLs: one for nodes, and one that can only be read.
class SecretTokenTest {
    private static final String VALUE = "value=n1=http://10.0.0.1:2380";

    private static LocalService service;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        service = LocalService.start("--data-dir", directory.toString());
    }

    @AfterAll
    static void stop() {
        service.close();
    }

    @Test
    void nodesRegisterByTheFirstUrlAndTheSecondShowsThem() throws Exception {
        List<String> paths = twoPaths();
        String register = paths.getFirst();
        String read = paths.getLast();

        assertTrue(service.get(register + "/_config/size").body().contains("\"value\":\"2\""));
        assertEquals(
                201,
                service.send("PUT", register + "/a1?prevExist=false", VALUE).statusCode());

        HttpResponse<String> listing = service.get(read);
        assertTrue(listing.body().contains("n1=http://10.0.0.1:2380"), listing.body());
        assertEquals(listing.body(), service.get(register).body());
        assertFalse(listing.body().contains(register), listing.body());
        assertFalse(service.get(read + "/_status").body().contains(register.substring(1)));
    }

    @Test
    void nothingCanBeChangedByTheSecondUrl() throws Exception {
        List<String> paths = twoPaths();
        service.send("PUT", paths.getFirst() + "/a1", VALUE);
        String read = paths.getLast();

        for (HttpResponse<String> answer : List.of(
                service.send("PUT", read + "/a2", "value=n2=http://10.0.0.2:2380"),
                service.send("PUT", read + "/a1", VALUE),
                service.send("DELETE", read + "/a1", ""),
                service.send("PUT", read + "/_report/a1", "x"),
                service.send("PUT", "/v2/keys/_etcd/registry" + read + "/a2", "value=n2=http://10.0.0.2:2380"))) {
            assertEquals(401, answer.statusCode(), answer.body());
            assertTrue(answer.body().startsWith("{\"errorCode\":110,"), answer.body());
        }
    }

    @Test
    void bootReportDoesNotRevealTheSecretUrl() throws Exception {
        List<String> paths = twoPaths();
        service.send("PUT", paths.getFirst() + "/a1", VALUE);
        service.send("PUT", paths.getFirst() + "/_report/a1", "cannot join at " + paths.getFirst());

        String page = page(paths.getLast());
        assertTrue(page.contains("cannot join at " + paths.getLast()), page);
        assertFalse(page.contains(paths.getFirst()), page);
    }

    @Test
    void pageShortensReportsWhenThereAreMany() throws Exception {
        String token = service.newToken(20).replaceAll(".*/", "/");
        for (int i = 1; i <= 20; i++) {
            service.send("PUT", token + "/a" + i, "value=n" + i + "=http://10.0.0." + i + ":2380");
            service.send("PUT", token + "/_report/a" + i, "x".repeat(16 << 10));
        }
        String page = page(token);
        assertTrue(page.length() < 20 * (16 << 10), page.length() + " characters");
        assertTrue(page.contains("http://10.0.0.20:2380"));
        assertTrue(page.contains("href=\"" + token + "/_status\""));
    }

    @Test
    void waitIsHeldByEitherUrl() throws Exception {
        List<String> paths = twoPaths();
        try (HeldAnswer node =
                        HeldAnswer.begin(service.server().port(), paths.getFirst() + "?wait=true&recursive=true");
                HeldAnswer reader =
                        HeldAnswer.begin(service.server().port(), paths.getLast() + "?wait=true&recursive=true")) {
            service.send("PUT", paths.getFirst() + "/a1", VALUE);

            String told = node.nextLine();
            assertTrue(told.contains("n1=http://10.0.0.1:2380"), told);
            assertEquals(told, reader.nextLine());
        }
    }

    @Test
    void wordThatIsNeitherTrueNorFalseIsRefused() throws Exception {
        assertEquals(400, service.get("/new?size=3&secret=maybe").statusCode());
    }

    private static String page(String path) throws Exception {
        return service.send(service.request("GET", path, "")
                        .header("Accept", "text/html")
                        .build())
                .body();
    }

    private static List<String> twoPaths() throws Exception {
        List<String> paths = service.get("/new?size=2&secret=true")
                .body()
                .lines()
                .map(url -> url.substring(url.lastIndexOf('/')))
                .toList();
        assertEquals(2, paths.size());
        assertNotEquals(paths.getFirst(), paths.getLast());
        return paths;
    }
}

package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.api.keys.ClientSettings;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.testing.WireClient;
import io.muster.testing.WireClient.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Beside the keys: what stays open where access is controlled, and what is for root.
class OperatorsPathsTest {
    private static final String LOG = "/config/local/log";
    private static final String THREADS = "/debug/pprof/goroutine";

    @Test
    void monitoringStaysOpenAndTheRestAsksForRoot() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), TestSettings.withProfiles())) {
            assertEquals(
                    204, ask(server, "PUT", LOG, "", "{\"Level\":\"INFO\"}").status());
            assertTrue(ask(server, "GET", "/debug/vars", "", "").body().contains("cmdline"));
            ask(server, "PUT", "/v2/auth/users/root", "", "{\"user\":\"root\",\"password\":\"secret\"}");
            assertEquals(200, ask(server, "PUT", "/v2/auth/enable", "", "").status());

            assertEquals(
                    401, ask(server, "PUT", LOG, "", "{\"Level\":\"DEBUG\"}").status());
            assertEquals(401, ask(server, "GET", THREADS, "", "").status());
            assertEquals(
                    401, ask(server, "GET", "/debug/pprof/", "root:guess", "").status());
            assertEquals(200, ask(server, "GET", "/metrics", "", "").status());
            Answer variables = ask(server, "GET", "/debug/vars", "", "");
            assertTrue(variables.body().contains("raft.status"), variables.body());
            assertFalse(variables.body().contains("cmdline"), variables.body());

            assertEquals(
                    204,
                    ask(server, "PUT", LOG, "root:secret", "{\"Level\":\"INFO\"}")
                            .status());
            assertEquals(200, ask(server, "GET", THREADS, "root:secret", "").status());
            assertTrue(
                    ask(server, "GET", "/debug/vars", "root:secret", "").body().contains("cmdline"));
        }
    }

    @Test
    void changeAdmittedBeforeCatchUpNeedsRoot() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), ClientSettings.DEFAULT)) {
            server.change(new AccessChange.PutUser("root", "hash", null)).join();
            server.whileCatchingUp(
                    () -> server.change(new AccessChange.Enable()).join());

            String user = "{\"user\":\"joe\",\"password\":\"p\",\"roles\":[\"root\"]}";
            assertEquals(401, ask(server, "PUT", "/v2/auth/users/joe", "", user).status());
            assertTrue(server.access().user("joe").isEmpty());
            for (String path : List.of("/v2/auth/enable", "/v2/members/1234")) {
                server.change(new AccessChange.Disable()).join();
                assertEquals(401, ask(server, "DELETE", path, "", "").status(), path);
            }
        }
    }

    @Test
    void newMemberIdentifiesCallersOnceItHasTheUsers() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), ClientSettings.DEFAULT)) {
            server.change(new AccessChange.PutUser("root", "hash", null)).join();
            AtomicInteger asked = new AtomicInteger();
            server.setPartial(() -> {
                if (asked.incrementAndGet() == 2) {
                    server.change(new AccessChange.Enable()).join();
                }
                return asked.get() < 2;
            });

            assertEquals(401, ask(server, "GET", "/v2/auth/users", "", "").status());
        }
    }

    @Test
    void newMemberHidesItsCommandLineUntilItHasTheUsers() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), ClientSettings.DEFAULT)) {
            server.setPartial(() -> true);

            String variables = ask(server, "GET", "/debug/vars", "", "").body();
            assertTrue(variables.contains("raft.status"), variables);
            assertFalse(variables.contains("cmdline"), variables);
        }
    }

    @Test
    void aHeaderCannotTurnAPublicReadIntoAChange() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), ClientSettings.DEFAULT);
                WireClient client = new WireClient(server.uri(""))) {
            ask(server, "PUT", "/v2/auth/users/root", "", "{\"user\":\"root\",\"password\":\"secret\"}");
            assertEquals(200, ask(server, "PUT", "/v2/auth/enable", "", "").status());

            for (String path : List.of("/v2/auth/enable", "/v2/members", "/v2/members/1234")) {
                String read = client.exchange("GET", path).body();
                for (String name : List.of("X-HTTP-Method-Override", "x-http-method-override")) {
                    client.send(
                            "GET " + path + " HTTP/1.1\r\nHost: h\r\n" + (name + ": DELETE\r\n").repeat(2) + "\r\n");
                    assertEquals(read, client.answer("GET").body(), path);
                }
            }
            assertTrue(server.access().enabled());
        }
    }

    @Test
    void variablesAreThoseOfTheGuide() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock(), ClientSettings.DEFAULT)) {
            JsonNode variables = new ObjectMapper()
                    .readTree(ask(server, "GET", "/debug/vars", "", "").body());
            assertEquals("etcd", variables.path("cmdline").path(0).asText());
            assertTrue(variables.path("file_descriptor_limit").asLong() > 0);
            assertTrue(variables.path("memstats").path("Alloc").asLong() > 0);
            JsonNode raft = variables.path("raft.status");
            assertEquals(raft.path("id"), raft.path("vote"));
            assertEquals(raft.path("applied"), raft.path("commit"));
            assertEquals(
                    "ProgressStateReplicate",
                    raft.path("progress")
                            .path(raft.path("id").asText())
                            .path("state")
                            .asText());
        }
    }

    private static Answer ask(LocalServer server, String method, String path, String user, String body)
            throws IOException {
        String pair = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        Map<String, String> headers = user.isEmpty() ? Map.of() : Map.of("Authorization", "Basic " + pair);
        try (WireClient client = new WireClient(server.uri(""))) {
            client.send(WireClient.request(method, path, headers, body.getBytes(StandardCharsets.UTF_8)));
            return client.answer(method);
        }
    }
}

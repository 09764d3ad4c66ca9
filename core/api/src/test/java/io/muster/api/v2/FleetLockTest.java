package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.ManualClock;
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
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests as Fedora CoreOS' machines send them.
class FleetLockTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private final ManualClock clock = new ManualClock();
    private LocalServer server;

    @BeforeEach
    void start() throws IOException {
        server = LocalServer.start(clock, TestSettings.withFleetLock());
    }

    @AfterEach
    void stop() {
        http.close();
        server.close();
    }

    @Test
    void oneMachineRebootsAtATime() throws IOException, InterruptedException {
        assertEquals(200, send("pre-reboot", "a", "default").statusCode());
        assertEquals(200, send("pre-reboot", "a", "default").statusCode());
        HttpResponse<String> second = send("pre-reboot", "b", "default");
        assertEquals(409, second.statusCode());
        assertTrue(second.body().startsWith("{\"kind\":\"failed_lock_semaphore_full\",\"value\":\""), second.body());
        assertEquals(200, send("pre-reboot", "b", "workers").statusCode());
        assertEquals(200, send("steady-state", "a", "default").statusCode());
        assertEquals(200, send("steady-state", "a", "default").statusCode());
        assertEquals(200, send("pre-reboot", "b", "default").statusCode());
    }

    @Test
    void theLockIsLocksmithsAndIsMeasured() throws IOException, InterruptedException {
        send("pre-reboot", "a", "default");
        send("pre-reboot", "b", "workers");
        assertTrue(get("/v2/keys/coreos.com/updateengine/rebootlock/semaphore").contains("[\\\"a\\\"]"));
        String metrics = get("/metrics");
        assertTrue(metrics.contains("muster_reboot_lock_holders{group=\"\"} 1\n"), metrics);
        assertTrue(metrics.contains("muster_reboot_lock_holders{group=\"workers\"} 1\n"), metrics);
    }

    @Test
    void whatIsNoRequestOfTheProtocolGetsAReason() throws IOException, InterruptedException {
        assertRefused("no_fleet_lock_header", post("pre-reboot", "{}", "false"));
        assertRefused("no JSON", post("pre-reboot", "id=a", "true"));
        assertRefused("no id", post("pre-reboot", "{\"client_params\":{\"group\":\"a\"}}", "true"));
        assertRefused("'a b'", send("steady-state", "a", "a b"));
        assertEquals(
                405,
                http.send(request("/v1/pre-reboot").build(), BodyHandlers.ofString())
                        .statusCode());
    }

    @Test
    void ageIsThatOfTheCurrentHolder() throws IOException, InterruptedException {
        String age = "muster_reboot_lock_holder_age_seconds{group=\"\"} ";
        send("pre-reboot", "a", "default");
        assertTrue(get("/metrics").contains(age + "0\n"));
        clock.advance(Duration.ofMinutes(10));
        assertTrue(get("/metrics").contains(age + "600\n"));

        send("steady-state", "a", "default");
        send("pre-reboot", "b", "default");
        assertTrue(get("/metrics").contains(age + "0\n"));
        clock.advance(Duration.ofMinutes(1));
        assertTrue(get("/metrics").contains(age + "60\n"));
        send("steady-state", "b", "default");
        assertTrue(get("/metrics").contains(age + "0\n"));
    }

    @Test
    void unlocksAndInvalidNamesStoreNothing() throws IOException, InterruptedException {
        assertEquals(200, send("steady-state", "a", "unused").statusCode());
        assertRefused("the limit is 8192", send("pre-reboot", "a".repeat(900_000), "default"));
        assertRefused("the id has 256 characters", send("pre-reboot", "a".repeat(256), "default"));
        assertRefused("the group has 256 characters", send("pre-reboot", "a", "g".repeat(256)));
        assertRefused("control character", send("pre-reboot", "a\\nb", "default"));
        assertRefused("invalid Unicode", send("pre-reboot", "a\\udc80", "default"));
        assertRefused("no JSON", post("pre-reboot", "[".repeat(800), "true"));
        assertRefused("more than 1000 levels", post("pre-reboot", "[".repeat(8_000), "true"));
        assertEquals(0, server.keyspace().index());
    }

    @Test
    void burstCreatesNoMoreGroupsThanTheLimit() throws IOException, InterruptedException {
        for (int i = 0; i < 95; i++) {
            assertEquals(200, send("pre-reboot", "a", "g" + i).statusCode());
        }
        CompletableFuture<Void> committed = new CompletableFuture<>();
        server.holdWritesUntil(committed);
        var burst = IntStream.range(0, 6)
                .mapToObj(i -> http.sendAsync(lockRequest("a", "burst" + i).build(), BodyHandlers.ofString()))
                .toList();
        CompletableFuture.anyOf(burst.toArray(CompletableFuture<?>[]::new)).join();
        committed.complete(null);
        List<String> refusals = burst.stream()
                .map(CompletableFuture::join)
                .filter(response -> response.statusCode() != 200)
                .map(HttpResponse::body)
                .toList();
        assertEquals(1, refusals.size(), refusals::toString);
        assertTrue(refusals.getFirst().contains("too_many_groups"), refusals::toString);

        assertEquals(409, send("pre-reboot", "a", "another").statusCode());
        assertEquals(200, send("pre-reboot", "a", "g0").statusCode());
        assertEquals(200, send("pre-reboot", "a", "default").statusCode());
    }

    @Test
    void withAuthenticationAClientNeedsWritePermissionForItsLock() throws IOException, InterruptedException {
        put("/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
        String role = "{\"role\":\"%s\",\"permissions\":{\"kv\":{\"read\":[],\"write\":[\"%s\"]}}}";
        String locks = "/coreos.com/updateengine/rebootlock/";
        put("/v2/auth/roles/reboot", role.formatted("reboot", locks + "semaphore"));
        put("/v2/auth/roles/guest", role.formatted("guest", locks + "groups/open/*"));
        put("/v2/auth/users/zincati", "{\"user\":\"zincati\",\"password\":\"pw\",\"roles\":[\"reboot\"]}");
        put("/v2/auth/enable", "");

        HttpResponse<String> guest = send("pre-reboot", "intruder", "default");
        assertEquals(401, guest.statusCode());
        assertTrue(guest.body().startsWith("{\"kind\":\"unauthorized\""), guest.body());
        assertEquals(401, lockAs("zincati:wrong", "intruder", "default"));
        assertEquals(401, lockAs("zincati:pw", "intruder", "other"));
        assertEquals(200, lockAs("zincati:pw", "a", "default"));
        assertEquals(401, send("steady-state", "a", "default").statusCode());
        assertEquals(409, lockAs("zincati:pw", "b", "default"));
        assertEquals(200, send("pre-reboot", "c", "open").statusCode());
        assertFalse(get("/metrics").contains("group=\"other\""));
    }

    private int lockAs(String user, String id, String group) throws IOException, InterruptedException {
        String credentials = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        HttpRequest.Builder request = lockRequest(id, group).header("Authorization", "Basic " + credentials);
        return http.send(request.build(), BodyHandlers.ofString()).statusCode();
    }

    private HttpRequest.Builder lockRequest(String id, String group) {
        return request("/v1/pre-reboot")
                .header("fleet-lock-protocol", "true")
                .POST(BodyPublishers.ofString(body(id, group)));
    }

    private void put(String path, String json) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                request(path).header("Content-Type", "application/json").PUT(BodyPublishers.ofString(json));
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertTrue(response.statusCode() < 300, response.body());
    }

    private static String body(String id, String group) {
        return "{\"client_params\":{\"id\":\"%s\",\"group\":\"%s\"}}".formatted(id, group);
    }

    private static void assertRefused(String reason, HttpResponse<String> answer) {
        assertEquals(400, answer.statusCode());
        assertTrue(answer.body().contains(reason), answer.body());
    }

    private HttpResponse<String> send(String verb, String id, String group) throws IOException, InterruptedException {
        return post(verb, body(id, group), "true");
    }

    private HttpResponse<String> post(String verb, String body, String header)
            throws IOException, InterruptedException {
        return http.send(
                request("/v1/" + verb)
                        .header("fleet-lock-protocol", header)
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private String get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), BodyHandlers.ofString()).body();
    }

    private HttpRequest.Builder request(String path) {
        URI uri = server.uri(path);
        return HttpRequest.newBuilder(uri);
    }
}

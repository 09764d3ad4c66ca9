package io.muster.keyspace.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.ManualClock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests as Fedora CoreOS' machines send them.
class FleetLockTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private LocalServer server;

    @BeforeEach
    void start() throws IOException {
        server = LocalServer.start(new ManualClock(), TestSettings.withFleetLock());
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
        assertTrue(metrics.contains("muster_reboot_lock_holders{group=\"\"} 1.0"), metrics);
        assertTrue(metrics.contains("muster_reboot_lock_holders{group=\"workers\"} 1.0"), metrics);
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

    private static void assertRefused(String reason, HttpResponse<String> answer) {
        assertEquals(400, answer.statusCode());
        assertTrue(answer.body().contains(reason), answer.body());
    }

    private HttpResponse<String> send(String verb, String id, String group) throws IOException, InterruptedException {
        return post(verb, "{\"client_params\":{\"id\":\"%s\",\"group\":\"%s\"}}".formatted(id, group), "true");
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

package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Limits for each client. No client can take the service from the others, nor from nodes that wait.
@Tag("integration")
class OneClientTest {
    private static final int PATIENCE_MILLIS = 20_000;
    private static final String NODE = "value=n1=http://10.0.0.1:2380";

    @TempDir
    private Path data;

    @Test
    void connectionTooManyIsToldSoAndWhoWasThereIsServedOn() throws Exception {
        try (LocalService service = start("DISC_MAX_CONNECTIONS", "3")) {
            String token = token(service);
            try (HeldAnswer one = wait(service, token, "127.0.0.2");
                    HeldAnswer two = wait(service, token, "127.0.0.3")) {
                String refused = raw(service, "GET /robots.txt HTTP/1.1\r\nHost: x\r\n\r\n");

                assertTrue(refused.startsWith("HTTP/1.1 503 "), refused);
                assertTrue(refused.contains("--max-connections=3;"), refused);
                assertHeard(service, token, one, two);
                String metrics = service.get("/metrics").body();
                assertTrue(metrics.contains("muster_limit{limit=\"connections\"} 3"), metrics);
            }
        }
    }

    @Test
    void addressWithTooManyConnectionsIsToldSoAndOthersComeIn() throws Exception {
        try (LocalService service = start("DISC_MAX_CONNECTIONS_PER_ADDRESS", "2")) {
            String token = token(service);
            try (HeldAnswer one = wait(service, token, "127.0.0.2");
                    HeldAnswer two = wait(service, token, "127.0.0.2");
                    HeldAnswer refused = wait(service, token, "127.0.0.2");
                    HeldAnswer other = wait(service, token, "127.0.0.3")) {
                assertEquals("HTTP/1.1 503 Service Unavailable", refused.head());
                String told = refused.nextLine();
                assertTrue(told.contains("--max-connections-per-address=2"), told);
                assertHeard(service, token, one, two, other);
            }
            try (HeldAnswer next = HeldAnswer.begin(service.server().port(), token, "127.0.0.4", "")) {
                assertEquals("HTTP/1.1 200 OK", next.head());
            }
        }
    }

    @Test
    void slowClientsAreDisconnectedAndWaitingOnesAreNot() throws Exception {
        try (LocalService service = start("DISC_CLIENT_TIMEOUT", "1000")) {
            String token = token(service);
            try (HeldAnswer waiting = wait(service, token, "127.0.0.1")) {
                assertEquals("", raw(service, "GET /robots.txt HTTP/1.1\r\nHost: "));
                assertEquals("", raw(service, ""));
                assertHeard(service, token, waiting);
            }
        }
    }

    @Test
    void headBeyondTheLimitIsRefused() throws Exception {
        try (LocalService service = start("DISC_HOST", "")) {
            String request = "GET /robots.txt HTTP/1.1\r\nHost: x\r\nConnection: close\r\nX: ";

            String answer = raw(service, request + "x".repeat(15_000) + "\r\n\r\n");
            assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
            String refused = raw(service, request + "x".repeat(17_000) + "\r\n\r\n");
            assertTrue(refused.startsWith("HTTP/1.1 431 "), refused);
        }
    }

    private LocalService start(String variable, String value) throws Exception {
        return LocalService.start(Map.of(variable, value), "--data-dir", data.toString());
    }

    private static String token(LocalService service) throws Exception {
        return service.newToken(3).replaceAll(".*/", "/");
    }

    private static HeldAnswer wait(LocalService service, String token, String from) throws IOException {
        return HeldAnswer.begin(service.server().port(), token + "?wait=true&recursive=true", from, "");
    }

    private static void assertHeard(LocalService service, String token, HeldAnswer... waiting) throws Exception {
        assertEquals(201, service.send("PUT", token + "/n1", NODE).statusCode());
        for (HeldAnswer each : waiting) {
            assertTrue(each.nextLine().contains("n1=http://10.0.0.1:2380"));
        }
    }

    private static String raw(LocalService service, String request) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), service.server().port())) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}

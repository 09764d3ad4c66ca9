package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The reports that a discovery service receives.
class DiscoveryPageTest {
    private static final List<StepReport> STEPS = List.of(
            new StepReport("done", "add user joe", "users[0]", ""),
            new StepReport("done", "write /etc/secret.conf, mode 0600, 7 bytes", "write_files[0]", ""),
            new StepReport("refused", "write /home/joe/x, mode 0644, 1 bytes", "write_files[1]", "belongs to joe"));

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final HttpServer service = server();
    private String token = "";

    private static HttpServer server() {
        try {
            return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() {
        service.createContext("/token", this::serve);
        service.start();
        token = "http://127.0.0.1:" + service.getAddress().getPort() + "/token";
    }

    @AfterEach
    void stop() {
        service.stop(0);
    }

    @Test
    void itHearsHowABootWentAndNoNamePathOrText() throws InterruptedException {
        assertEquals("report sent to " + token, DiscoveryPage.publish(report(), false, Duration.ZERO));

        assertEquals("""
                PUT /token/_report/8a
                applied    2026-01-02T03:04:05Z to 2026-01-02T03:04:09Z
                done       2 of 3 steps
                refused    1 of 3 steps
                """, told.take());
    }

    @Test
    void itHearsEachStepWhenAskedTo() throws InterruptedException {
        DiscoveryPage.publish(report(), true, Duration.ZERO);

        assertEquals("""
                PUT /token/_report/8a
                applied    from /media/user-data, 2026-01-02T03:04:05Z to 2026-01-02T03:04:09Z
                done       add user joe
                done       write /etc/secret.conf, mode 0600, 7 bytes
                refused    write /home/joe/x, mode 0644, 1 bytes
                """, told.take());
    }

    private BootReport report() {
        return new BootReport(
                BootReport.APPLIED,
                "/media/user-data",
                "2026-01-02T03:04:05Z",
                "2026-01-02T03:04:09Z",
                List.of("user-data:2:1: warning"),
                STEPS,
                "",
                "core-01",
                token,
                null);
    }

    private void serve(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (exchange.getRequestMethod().equals("PUT")) {
            told.add("PUT " + exchange.getRequestURI() + "\n" + body);
            exchange.sendResponseHeaders(204, -1);
        } else {
            byte[] nodes =
                    "{\"node\":{\"nodes\":[{\"key\":\"/_etcd/registry/token/8a\",\"value\":\"core-01=http://a:2380\"}]}}"
                            .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, nodes.length);
            exchange.getResponseBody().write(nodes);
        }
        exchange.close();
    }
}

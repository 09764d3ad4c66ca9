package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.ManualClock;
import io.muster.testing.WireClient;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A key may lie a thousand levels deep, and everything works there; none may lie deeper.
class DeepKeysTest {
    private static final String DEEPEST = "/v2/keys" + "/d".repeat(1_000);

    private LocalServer server;
    private WireClient client;

    @BeforeEach
    void start() throws IOException {
        server = LocalServer.start(new ManualClock());
        client = new WireClient(server.uri("/"));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void aThousandLevelsAreServed() throws IOException {
        try (WireClient watching = new WireClient(server.uri("/"))) {
            watching.send("GET /v2/keys/d/d?wait=true&recursive=true HTTP/1.1\r\nHost: h\r\n\r\n");
            assertEquals(200, watching.head().status());
            assertEquals(201, client.exchange("PUT", DEEPEST, "value=deep").status());
            assertTrue(watching.chunk().orElseThrow().contains("\"value\":\"deep\""));
        }
        assertTrue(client.exchange("GET", "/v2/keys/?recursive=true").body().contains("\"value\":\"deep\""));
        assertEquals(200, client.exchange("DELETE", "/v2/keys/d?recursive=true").status());
    }

    @Test
    void aLevelMoreIsRefused() throws IOException {
        String body =
                "{\"errorCode\":209,\"message\":\"Invalid field\",\"cause\":\"the key has 1001 levels; at most 1000"
                        + " are possible\",\"index\":0}\n";
        assertRefused(body, client.exchange("PUT", DEEPEST + "/d", "value=1"));
        assertRefused(body, client.exchange("POST", DEEPEST, "value=1"));
        assertRefused(body, client.exchange("GET", DEEPEST + "/d?wait=true"));
    }

    /// An answer that lists what is below a directory spells out each level of each key.
    @Test
    void manyLevelsWithLongNamesAreRefused() throws IOException {
        String name = "/" + "n".repeat(999);
        assertEquals(
                201,
                client.exchange("PUT", "/v2/keys" + name.repeat(100), "value=1").status());
        assertRefused(
                "{\"errorCode\":209,\"message\":\"Invalid field\",\"cause\":\"the key has 900 levels and 900000 characters;"
                        + " use fewer levels or shorter names\",\"index\":0}\n",
                client.exchange("PUT", "/v2/keys" + name.repeat(900), "value=1"));
    }

    private static void assertRefused(String body, WireClient.Answer answer) {
        assertEquals(400, answer.status(), answer.body());
        assertEquals(body, answer.body());
    }
}

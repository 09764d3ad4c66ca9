package io.muster.api.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.api.Dialect;
import io.muster.api.v2.LocalServer;
import io.muster.api.v2.TestSettings;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.testing.Eventually;
import io.muster.testing.WireClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An answer that is sent a piece at a time has the bytes of one that is sent at once.
class LargeResponseTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String VALUE = "<é\"".repeat(40_000);
    private static final String SHOWN = "\\u003cé\\\"".repeat(40_000);

    @Test
    @Timeout(120)
    void watchesGetLargeAndSmallEventsInOrder() throws Exception {
        try (LocalServer server = LocalServer.start(new ManualClock());
                WireClient client = new WireClient(server.uri("/"));
                InputStream stream =
                        server.uri("/v2/keys/a?wait=true&stream=true").toURL().openStream()) {
            List<String> responses = new ArrayList<>();
            for (String value : List.of("1", VALUE + VALUE, VALUE + VALUE, "2", "3", VALUE + VALUE)) {
                responses.add(
                        client.exchange("PUT", "/v2/keys/a", "value=" + value).body());
            }

            var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
            for (String response : responses) {
                assertEquals(response, lines.readLine() + "\n");
            }
            assertEquals(
                    responses.get(2),
                    client.exchange("GET", "/v2/keys/a?wait=true&waitIndex=3").body());
        }
    }

    /// The responses are too small to be sent in pieces, and together too large for the socket's buffers.
    @ParameterizedTest
    @ValueSource(strings = {"/v2/keys/a", "/v2/keys/a?wait=true&waitIndex=1"})
    void anUnreadResponseCountsUntilItsClientLeaves(String path) throws IOException {
        String none = "muster_limit_used{limit=\"response-bytes\"} 0\n";
        try (LocalServer server = LocalServer.start(new ManualClock());
                WireClient client = new WireClient(server.uri("/"))) {
            client.exchange("PUT", "/v2/keys/a", "value=" + "<".repeat(32_000));
            Callable<Boolean> isFree =
                    () -> client.exchange("GET", "/metrics").body().contains(none);
            Eventually.await("an unused budget", LIMIT, isFree);
            try (Socket reader =
                    new Socket(server.uri("/").getHost(), server.uri("/").getPort())) {
                String request = "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
                reader.getOutputStream().write(request.repeat(100).getBytes(StandardCharsets.UTF_8));

                Eventually.await("the response to count", LIMIT, () -> !isFree.call());
            }
            Eventually.await("the budget to be released", LIMIT, isFree);
        }
    }

    @Test
    void aFailedCompareQuotesTheBeginningOfALargeValue() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock());
                WireClient client = new WireClient(server.uri("/"))) {
            client.exchange("PUT", "/v2/keys/a", "value=" + "x".repeat(100_000));

            assertEquals(
                    "{\"errorCode\":101,\"message\":\"Compare failed\",\"cause\":\"[y != " + "x".repeat(16_384)
                            + "...]\",\"index\":1}\n",
                    client.exchange("PUT", "/v2/keys/a?prevValue=y", "value=z").body());
        }
    }

    @Test
    void valuesAndDirectoriesComeWhole() throws IOException {
        try (LocalServer server = LocalServer.start(new ManualClock());
                WireClient client = new WireClient(server.uri("/"))) {
            assertEquals(
                    201,
                    client.exchange("PUT", "/v2/keys/d/a", "value=" + VALUE).status());
            String first = "{\"key\":\"/d/a\",\"value\":\"" + SHOWN + "\",\"modifiedIndex\":1,\"createdIndex\":1}";
            assertEquals(
                    "{\"action\":\"set\",\"node\":{\"key\":\"/d/a\",\"value\":\"2\",\"modifiedIndex\":2,\"createdIndex\":2}"
                            + ",\"prevNode\":" + first + "}\n",
                    client.exchange("PUT", "/v2/keys/d/a", "value=2").body());
            assertEquals(
                    201, client.exchange("PUT", "/v2/keys/b", "value=" + VALUE).status());
            String node = "{\"key\":\"/b\",\"value\":\"" + SHOWN + "\",\"modifiedIndex\":3,\"createdIndex\":3}";
            String all = "{\"action\":\"get\",\"node\":{\"dir\":true,\"nodes\":[" + node
                    + ",{\"key\":\"/d\",\"dir\":true,\"nodes\":[{\"key\":\"/d/a\",\"value\":\"2\",\"modifiedIndex\":2,"
                    + "\"createdIndex\":2}],\"modifiedIndex\":1,\"createdIndex\":1}]}}\n";
            assertEquals(all, client.exchange("GET", "/v2/keys/?recursive=true").body());
            assertEquals(200, client.exchange("HEAD", "/v2/keys/b").status());
        }
        try (LocalServer server = LocalServer.start(new ManualClock(), TestSettings.in(Dialect.V0_4));
                WireClient client = new WireClient(server.uri("/"))) {
            String body = client.exchange("PUT", "/v2/keys/b", "value=" + VALUE).body();
            assertEquals('}', body.charAt(body.length() - 1));
        }
    }
}

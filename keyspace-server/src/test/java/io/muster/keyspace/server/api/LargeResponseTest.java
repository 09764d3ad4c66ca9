package io.muster.keyspace.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.fixture.ManualClock;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An answer that is sent a piece at a time has the bytes of one that is sent at once.
class LargeResponseTest {
    private static final String VALUE = "<é\"".repeat(40_000);
    private static final String SHOWN = "\\u003cé\\\"".repeat(40_000);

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

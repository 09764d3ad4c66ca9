package io.muster.dist;

import io.muster.bench.V2Client;
import io.muster.bench.V2Client.Reply;
import io.muster.testing.Eventually;
import java.time.Duration;

/// Puts and gets one v3 key through the JSON gateway, which shows that a package can load RocksDB and its libraries.
final class GatewayCheck {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String PUT = "{\"key\":\"a2V5\",\"value\":\"dmFsdWU=\"}";
    private static final String RANGE = "{\"key\":\"a2V5\"}";
    private static final String FOUND = "\"value\":\"dmFsdWU=\"";

    private GatewayCheck() {}

    static void put(V2Client client) {
        Eventually.await("a v3 put", LIMIT, () -> client.postJson("/v3/kv/put", PUT), Reply::ok);
    }

    static void get(V2Client client) {
        Eventually.await(
                "the v3 key",
                LIMIT,
                () -> client.postJson("/v3/kv/range", RANGE).body(),
                body -> body.contains(FOUND));
    }

    static void put(Container machine) {
        machine.await(curl("put", PUT), body -> body.contains("\"revision\""));
    }

    static void get(Container machine) {
        machine.await(curl("range", RANGE), body -> body.contains(FOUND));
    }

    private static String curl(String method, String json) {
        return LocalCurl.of("-s -d '" + json + "'", "/v3/kv/" + method);
    }
}

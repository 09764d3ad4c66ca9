package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.keyspace.wire.Utf8;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// Tells a person whose v2 `get` found nothing that the v3 keyspace has the key. It uses the JSON gateway, so that a
/// v2 command loads no gRPC.
final class V3Hint {
    private static final Pattern HAS_KEYS = Pattern.compile("(?m)^etcd_debugging_mvcc_keys_total [1-9]");

    private V3Hint() {}

    /// A further line for the error; empty if v3 lacks the key or does not tell.
    ///
    /// @param key as v2 names it, with a leading slash that the user may not have typed
    static String forMissing(String key, Cluster cluster) {
        try {
            // A v3 call would make a member that serves only v2 load its v3 libraries.
            if (!HAS_KEYS.matcher(ask(cluster, HttpRequest.get("/metrics"))).find()) {
                return "";
            }
            for (String candidate : List.of(key, key.substring(1))) {
                String range = "{\"key\":\"" + Base64.getEncoder().encodeToString(Utf8.encode(candidate))
                        + "\",\"count_only\":true,\"serializable\":true}";
                if (ask(cluster, HttpRequest.json("POST", "/v3/kv/range", Utf8.encode(range)))
                        .contains("\"count\":\"1\"")) {
                    return "\nHint: the v3 keyspace has the key " + candidate + "; set ETCDCTL_API=3 to read it.";
                }
            }
        } catch (IOException | CommandFailure e) {
            // only a hint
        }
        return "";
    }

    private static String ask(Cluster cluster, HttpRequest request) throws IOException, CommandFailure {
        return cluster.askOne(cluster.preferred(), request).text();
    }
}

package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The final content of all members, read from each one's own tree. It must be equal, and counts as the last
/// read of every key.
final class FinalAgreement {
    private static final int FINAL_READER = -1;

    private FinalAgreement() {}

    /// Waits until all members have the same content, and adds it to the history.
    ///
    /// @return its highest index
    /// @throws IllegalStateException when they do not agree in time
    static long reach(ChaosCluster cluster, History history) {
        cluster.awaitHealthy();
        long invoked = System.nanoTime();
        Map<String, JsonNode> nodes = nodes(cluster);
        long returned = System.nanoTime();
        for (String key : history.byKey().keySet()) {
            JsonNode node = nodes.get(key);
            String value = node == null ? null : node.path("value").textValue();
            history.add(new Operation(FINAL_READER, key, invoked, returned, new Effect.Known(value, value, 0)));
        }
        return nodes.values().stream()
                .mapToLong(node -> node.path("modifiedIndex").asLong())
                .max()
                .orElse(0);
    }

    /// Waits until all running members have the same content, and returns its nodes by key. No client may write.
    ///
    /// @throws IllegalStateException when they do not agree in time
    static Map<String, JsonNode> nodes(ChaosCluster cluster) {
        List<JsonNode> dumps = Eventually.await(
                "all members to hold the same",
                ChaosCluster.RECOVERY_LIMIT,
                () -> dumps(cluster),
                all -> all.stream().distinct().count() == 1);
        Map<String, JsonNode> nodes = new HashMap<>();
        collect(dumps.getFirst(), nodes);
        return nodes;
    }

    private static void collect(JsonNode node, Map<String, JsonNode> nodes) {
        nodes.put(node.path("key").asText(), node);
        node.path("nodes").forEach(child -> collect(child, nodes));
    }

    private static List<JsonNode> dumps(ChaosCluster cluster) throws IOException {
        // A linearizable read comes first, so that the following local one is current.
        for (ChaosMember member : cluster.running()) {
            member.client().get("/v2/keys" + Load.FOLDER + "?quorum=true");
        }
        List<JsonNode> dumps = new ArrayList<>();
        for (ChaosMember member : cluster.running()) {
            JsonNode dump = member.client()
                    .get("/v2/keys" + Load.FOLDER + "?recursive=true&sorted=true")
                    .json()
                    .path("node");
            dump.findParents("ttl").forEach(node -> ((ObjectNode) node).remove("ttl"));
            dumps.add(dump);
        }
        return dumps;
    }
}

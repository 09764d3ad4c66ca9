package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// Clients that write new keys below `/load` until their member is gone, and remember what was acknowledged.
final class WriteLoad {
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final List<Thread> writers = new ArrayList<>();

    private WriteLoad() {}

    static WriteLoad start(StaticCluster cluster, int writersPerMember) {
        WriteLoad load = new WriteLoad();
        for (int member = 0; member < cluster.size(); member++) {
            for (int i = 0; i < writersPerMember; i++) {
                V2Client client = cluster.client(member);
                String prefix = "/load/" + member + "-" + i + "-";
                load.writers.add(Thread.ofVirtual().start(() -> load.write(client, prefix)));
            }
        }
        return load;
    }

    /// Waits until this many writes were acknowledged.
    void await(int writes) {
        Eventually.await("acknowledged writes", Duration.ofSeconds(60), () -> acknowledged.size() >= writes);
    }

    int size() {
        return acknowledged.size();
    }

    void stop() {
        writing.set(false);
        try {
            for (Thread writer : writers) {
                writer.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    void assertAllThere(V2Client client) {
        var nodes = Eventually.await(
                        "a quorum to answer",
                        Duration.ofSeconds(20),
                        () -> client.get("/v2/keys/load?quorum=true"),
                        V2Client.Reply::ok)
                .json()
                .path("node")
                .path("nodes");
        var there = new HashMap<String, String>();
        nodes.forEach(
                node -> there.put(node.path("key").asText(), node.path("value").asText()));
        List<String> lost =
                acknowledged.stream().filter(key -> !key.equals(there.get(key))).toList();
        assertEquals(List.of(), lost, "acknowledged but lost");
    }

    private void write(V2Client client, String prefix) {
        for (int n = 0; writing.get(); n++) {
            String key = prefix + n;
            try {
                if (client.set(key, key).ok()) {
                    acknowledged.add(key);
                }
            } catch (IOException e) {
                // not acknowledged, so nothing is promised
                return;
            }
        }
    }
}

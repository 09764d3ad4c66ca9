package io.muster.bench;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// The time that killed members need to serve again, with a long log.
public record Recovery(StaticCluster cluster, Wrk wrk) {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int CLIENTS = 64;
    private static final int THREADS = 2;
    private static final String MARK = "/mark";

    // Short, since a fast server exceeds the wanted number of writes by up to a slice.
    private static final Duration SLICE = Duration.ofSeconds(1);

    /// Writes until the keyspace has this index.
    public void writeUntil(long index) throws IOException {
        while (index() < index) {
            wrk.run("write", "", cluster.leaderClient(), CLIENTS, THREADS, SLICE);
        }
    }

    /// Kills the leader, and starts it again once the others accept writes.
    ///
    /// @return the time until the first acknowledged write
    public Duration failover() {
        int leader = cluster.leader();
        List<V2Client> survivors = IntStream.range(0, cluster.size())
                .filter(member -> member != leader)
                .mapToObj(cluster::client)
                .toList();
        CompletableFuture<Long> first = new CompletableFuture<>();
        long start = System.nanoTime();
        cluster.process(leader).kill();
        // A survivor may hold a write for seconds and then fail it, so new writes do not wait for earlier ones.
        Eventually.await("a write after the leader's death", LIMIT, () -> {
            survivors.forEach(survivor -> Thread.startVirtualThread(() -> {
                try {
                    if (survivor.set(MARK, "x").ok()) {
                        first.complete(System.nanoTime());
                    }
                } catch (IOException e) {
                    // This write failed; another one is on its way.
                }
            }));
            return first.isDone();
        });
        cluster.restart(leader);
        cluster.awaitHealthy();
        return Duration.ofNanos(first.join() - start);
    }

    /// Kills all members, and starts them again.
    ///
    /// @return the time until each answers
    public Duration restart() {
        IntStream.range(0, cluster.size())
                .forEach(member -> cluster.process(member).kill());
        long start = System.nanoTime();
        IntStream.range(0, cluster.size()).forEach(cluster::restart);
        for (int member = 0; member < cluster.size(); member++) {
            V2Client client = cluster.client(member);
            Eventually.await("a member to answer again", LIMIT, client::healthy);
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Kills a follower, and starts it again after a number of writes.
    ///
    /// @return the time until it has the last of them
    public Duration catchUp(long missed) throws IOException {
        int behind = (cluster.leader() + 1) % cluster.size();
        cluster.process(behind).kill();
        writeUntil(index() + missed);
        String mark = "after " + index();
        cluster.leaderClient().set(MARK, mark);
        long start = System.nanoTime();
        cluster.restart(behind);
        V2Client client = cluster.client(behind);
        Eventually.await("a member to catch up", LIMIT, () -> client.get("/v2/keys" + MARK)
                .json()
                .path("node")
                .path("value")
                .asText()
                .equals(mark));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private long index() throws IOException {
        return cluster.leaderClient()
                .set(MARK, "x")
                .json()
                .path("node")
                .path("modifiedIndex")
                .asLong();
    }
}

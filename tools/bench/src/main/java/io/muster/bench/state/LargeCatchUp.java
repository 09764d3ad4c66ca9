package io.muster.bench.state;

import static io.muster.bench.state.StateBench.STEP_LIMIT;
import static io.muster.bench.state.StateBench.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// An empty member catches up with a large state while a client writes without a pause.
record LargeCatchUp(StateBench bench, LargeKeys keys, Path directory) {
    private static final double TRANSFER_MAX = 1.3;
    private static final String PADDING = " " + "x".repeat(1000);

    void run() throws IOException {
        try (StaticCluster cluster = bench.start(3, keys, directory)) {
            int empty = (cluster.leader() + 1) % 3;
            String peerUrls = remove(cluster, empty);
            Directories.delete(directory.resolve("member" + empty));

            bench.begin("write the keys, and half of them again");
            keys.write(cluster.leaderClient());
            // The log is then larger than the state, as in a cluster with a past.
            new LargeKeys(keys.megabytes() / 2).write(cluster.leaderClient());
            bench.done(keys.count() + " keys");

            catchUp(cluster, empty, peerUrls);

            bench.begin("read every key from the new member");
            keys.verify(cluster.client(empty));
            bench.done("all equal");
        }
    }

    // Returns the member's peer URLs as JSON.
    private static String remove(StaticCluster cluster, int member) throws IOException {
        V2Client leader = cluster.leaderClient();
        String id =
                cluster.client(member).get("/v2/stats/self").json().path("id").asText();
        JsonNode listed = leader.get("/v2/members")
                .json()
                .path("members")
                .valueStream()
                .filter(each -> each.path("id").asText().equals(id))
                .findFirst()
                .orElseThrow();
        cluster.process(member).kill();
        Eventually.await(
                "the removal", STEP_LIMIT, () -> Set.of(204, 410).contains(leader.delete("/v2/members/" + id)));
        return listed.path("peerURLs").toString();
    }

    private void catchUp(StaticCluster cluster, int empty, String peerUrls) throws IOException {
        V2Client leader = cluster.leaderClient();
        V2Client follower = cluster.client(3 - empty - cluster.leader());
        V2Client member = cluster.client(empty);
        LargeKeys.set(leader, "/count", 0 + PADDING);
        // The follower must have the keys before its traffic is counted.
        Eventually.await("the follower", STEP_LIMIT, () -> count(follower) == 0);
        long state = stateBytes(leader);
        long term = term(leader);
        long logBefore = received(follower);

        bench.begin("add an empty member, under writes");
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (writing.get()) {
                        LargeKeys.set(leader, "/count", (acknowledged.get() + 1) + PADDING);
                        acknowledged.incrementAndGet();
                    }
                },
                Thread::startVirtualThread);
        try {
            V2Client.Reply added = leader.postJson("/v2/members", "{\"peerURLs\":" + peerUrls + "}");
            require(added.ok(), "cannot add the member: " + added);
            cluster.restart(empty, Map.of("ETCD_INITIAL_CLUSTER_STATE", "existing"));
            Eventually.await("the member to catch up", STEP_LIMIT, () -> {
                cluster.process(empty).requireAlive();
                long wanted = acknowledged.get();
                return wanted > 0 && count(member) >= wanted;
            });
        } finally {
            writing.set(false);
        }
        writer.join();
        long transferred = received(member);
        long newLog = received(follower) - logBefore;
        double ratio = (double) (transferred - newLog) / state;
        long elections = term(leader) - term;
        bench.done(String.format(
                Locale.ROOT,
                "%d writes; received %.2f times the state of %d MiB plus %d MiB of new log; %d elections",
                acknowledged.get(),
                ratio,
                state >> 20,
                newLog >> 20,
                elections));
        require(transferred >= keys.bytes(), "the metrics count only " + transferred + " bytes of the transfer");
        require(ratio <= TRANSFER_MAX, ratio + " times the state was transferred; the limit is " + TRANSFER_MAX);
        require(elections == 0, "the catch-up caused an election");
    }

    // The state includes the watch history.
    private static long stateBytes(V2Client member) throws IOException {
        try (InputStream snapshot =
                URI.create(member.base() + "/v2/snapshot").toURL().openStream()) {
            return snapshot.transferTo(OutputStream.nullOutputStream());
        }
    }

    // A quorum read returns only when the member has applied every acknowledged write.
    private static long count(V2Client member) throws IOException {
        String value = member.get("/v2/keys/count?quorum=true")
                .json()
                .at("/node/value")
                .asText();
        return value.isEmpty() ? -1 : Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    private static long term(V2Client member) throws IOException {
        long term = member.get("/debug/vars").json().at("/raft.status/term").asLong();
        require(term > 0, "/debug/vars of " + member.base() + " has no term");
        return term;
    }

    private static long received(V2Client member) throws IOException {
        return member.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("etcd_network_peer_received_bytes_total"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}

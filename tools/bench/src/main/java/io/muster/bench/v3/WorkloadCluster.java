package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// A cluster of one of the compared servers that runs one [Workload] after the other, each on new keys.
final class WorkloadCluster implements AutoCloseable {
    private static final int WARM_UP_CLIENTS = 16;
    private static final Duration SETTLE_STEP = Duration.ofMillis(100);
    private static final int SETTLE_STEPS = 50;

    private final StaticCluster cluster;
    private final Path folder;
    private int runs;

    WorkloadCluster(List<String> server, Path folder, int members) {
        this.cluster = StaticCluster.start(command(server), folder, members);
        this.folder = folder;
    }

    /// A server with room for the largest loads. If it is Muster, it has a heap of 256 MB.
    static List<String> command(List<String> server) {
        List<String> command = new ArrayList<>(List.of("env"));
        command.add("MUSTER_JAVA_OPTS=" + System.getenv().getOrDefault("MUSTER_JAVA_OPTS", "") + " -Xmx256m");
        command.addAll(server);
        command.addAll(List.of("--quota-backend-bytes=8000000000", "--max-txn-ops=" + NumberedKeys.MAX_BATCH));
        return command;
    }

    /// Puts for half of the time, and then reads.
    void warmUp(Duration length) throws IOException {
        KeySet keys = new KeySet(1000, 256);
        String url = leaderUrl();
        keys.fill(url, _ -> {});
        Load.run(url, WARM_UP_CLIENTS, keys::putter, length.dividedBy(2));
        Load.run(url, WARM_UP_CLIENTS, keys::reader, length.dividedBy(2));
    }

    String leaderUrl() {
        return cluster.clientUrl(cluster.leader());
    }

    String unusedPrefix() {
        return "/" + ++runs + "/";
    }

    /// The highest Raft term of any member.
    long term() {
        requireAlive();
        return IntStream.range(0, cluster.size())
                .mapToLong(member -> Calls.header(cluster.clientUrl(member)).getRaftTerm())
                .max()
                .orElseThrow();
    }

    /// @throws IllegalStateException with the last output of a member that has exited
    void requireAlive() {
        IntStream.range(0, cluster.size())
                .forEach(member -> cluster.process(member).requireAlive());
    }

    /// Waits until every member has applied all writes, and then a few seconds at most until they are idle.
    void settle() {
        for (int member = 0; member < cluster.size(); member++) {
            Calls.awaitServing(cluster.process(member), cluster.clientUrl(member));
        }
        for (int step = 0; step < SETTLE_STEPS; step++) {
            Duration before = cluster.processorTime();
            LockSupport.parkNanos(SETTLE_STEP.toNanos());
            if (cluster.processorTime().minus(before).compareTo(SETTLE_STEP.dividedBy(5)) <= 0) {
                return;
            }
        }
    }

    @Override
    public void close() {
        // The data is discarded, so an orderly stop would only take time.
        IntStream.range(0, cluster.size())
                .forEach(member -> cluster.process(member).kill());
        Directories.delete(folder);
    }
}

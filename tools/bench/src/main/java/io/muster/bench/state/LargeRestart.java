package io.muster.bench.state;

import static io.muster.bench.state.StateBench.STEP_LIMIT;
import static io.muster.bench.state.StateBench.require;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// One member with a large state takes a snapshot, is killed and restarts. The state is then backed up.
record LargeRestart(StateBench bench, LargeKeys keys, Path directory) {
    void run() throws IOException {
        Path data = directory.resolve("member0");
        try (StaticCluster cluster = bench.start(1, keys, directory)) {
            V2Client member = cluster.leaderClient();
            bench.begin("write the keys");
            keys.write(member);
            bench.done(keys.count() + " keys");

            bench.begin("write until a snapshot has all keys");
            int last = writeUntilSnapshot(member, data);
            bench.done((largestSnapshot(data) >> 20) + " MiB");

            bench.begin("kill -9 and restart");
            cluster.process(0).kill();
            cluster.restart(0);
            Eventually.await("the restarted member", STEP_LIMIT, () -> {
                cluster.process(0).requireAlive();
                return member.healthy();
            });
            bench.done("");

            bench.begin("read every key");
            require(LargeKeys.get(member, "/last?quorum=true").equals(filler(last)), "the last write is lost");
            keys.verify(member);
            bench.done("all equal");

            // etcdctl must download and check a snapshot without holding its values.
            String smallHeap = "-Xmx%dm".formatted(64 + keys.megabytes() / 32);
            etcdctl("3", smallHeap, "snapshot", "save", "keys.db", "--endpoints=" + member.base());
            etcdctl("3", smallHeap, "snapshot", "status", "keys.db");
        }
        etcdctl("3", keys.heapOptions(), "snapshot", "restore", "keys.db", "--data-dir=copy");
        Files.delete(directory.resolve("keys.db"));
        checkCopy();
        etcdctl("2", keys.heapOptions(), "backup", "--data-dir=" + data, "--backup-dir=copy");
        checkCopy();
    }

    // Snapshots are paced by the size of the log. Returns the number of the last value.
    private int writeUntilSnapshot(V2Client member, Path data) {
        int number = 0;
        while (largestSnapshot(data) < keys.bytes()) {
            require(number < keys.count() + 40_000, "no snapshot after " + number + " more writes");
            LargeKeys.set(member, "/last", filler(++number));
        }
        // This one is only in the log.
        LargeKeys.set(member, "/last", filler(++number));
        return number;
    }

    // Large values fill the log with fewer requests.
    private static String filler(int number) {
        return LargeKeys.value(number).repeat(8);
    }

    private void checkCopy() {
        Path copy = directory.resolve("copy");
        require(largestSnapshot(copy) >= keys.bytes(), "the snapshot in " + copy + " is smaller than the keys");
        Directories.delete(copy);
    }

    private static long largestSnapshot(Path data) {
        File[] files = data.resolve("member/snap").toFile().listFiles((_, name) -> name.endsWith(".snap"));
        return files == null
                ? 0
                : Arrays.stream(files).mapToLong(File::length).max().orElse(0);
    }

    private void etcdctl(String api, String heap, String... args) {
        String name = api.equals("3") ? args[1] : args[0];
        bench.begin("etcdctl " + (api.equals("3") ? "snapshot " : "") + name);
        List<String> command = new ArrayList<>(List.of(args));
        command.addFirst(Image.current().program("etcdctl").toString());
        Map<String, String> variables = Map.of("ETCDCTL_API", api, "MUSTER_JAVA_OPTS", heap);
        try (ServerProcess process = ServerProcess.start(name, directory, variables, command)) {
            int code = process.exitCode(STEP_LIMIT);
            require(code == 0, "etcdctl failed: " + process.output());
        }
        bench.done(heap);
    }
}

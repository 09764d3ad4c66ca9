package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.chaos.SystemCommand;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// A cluster that is measured for the size of its store.
///
/// @param folder the directory of its data
record SizedStore(StaticCluster cluster, Path folder) implements AutoCloseable {
    static final String SCALE = "--scale=PERCENT";
    static final int VALUE_BYTES = 1000;
    private static final int REPORTS = 10;

    static SizedStore start(List<String> server, Path folder, int members) {
        return new SizedStore(StaticCluster.start(server, folder, members), folder);
    }

    /// A number of keys at the scale of the run.
    static int scaled(Stage stage, int keys) {
        return (int) (keys / 100 * stage.options().number("--scale", 100, 1, 1000));
    }

    String leaderUrl() {
        return cluster.clientUrl(cluster.leader());
    }

    /// Writes keys with values of 1 KB.
    KeySet fill(Stage stage, String peer, int count) throws IOException {
        KeySet keys = new KeySet(count, VALUE_BYTES);
        long[] reports = {0};
        keys.fill(leaderUrl(), written -> {
            if ((long) written * REPORTS / count > reports[0]) {
                reports[0]++;
                stage.progress(peer + " has " + written + " of " + count + " keys");
            }
        });
        return keys;
    }

    /// Kills and starts all members, and returns the seconds until each serves.
    double restart() {
        for (int i = 0; i < cluster.size(); i++) {
            cluster.process(i).kill();
        }
        long start = System.nanoTime();
        for (int i = 0; i < cluster.size(); i++) {
            cluster.restart(i);
        }
        for (int i = 0; i < cluster.size(); i++) {
            Calls.awaitServing(cluster.process(i), cluster.clientUrl(i));
        }
        return (System.nanoTime() - start) / 1e9;
    }

    /// Drops the members' files from the page cache.
    void evict() {
        String script = "find \"$0\" -ignore_readdir_race -type f -exec dd if={} iflag=nocache count=0 \\;";
        SystemCommand.run("sh", "-c", script, folder.toString());
    }

    /// The size of the largest data directory, with the Raft log.
    double diskMegabytes() throws IOException {
        long most = 0;
        for (int i = 0; i < cluster.size(); i++) {
            most = Math.max(most, sizeInUse(folder.resolve(cluster.process(i).name())));
        }
        return most / 1e6;
    }

    @Override
    public void close() {
        cluster.close();
        Directories.delete(folder);
    }

    private static long sizeInUse(Path directory) throws IOException {
        while (true) {
            try {
                return Directories.size(directory);
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
    }
}

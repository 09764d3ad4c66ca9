package io.muster.bench.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A reader of every snapshot that a member saves, before it is pruned. It has one virtual thread.
final class SnapshotWatch implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final ChaosCluster cluster;
    private final SnapshotCheck check;
    private final boolean spoilt;
    private final Set<String> read = new HashSet<>();
    private final Thread thread;
    private volatile boolean ending;

    private SnapshotWatch(ChaosCluster cluster, SnapshotCheck check, boolean spoilt) {
        this.cluster = cluster;
        this.check = check;
        this.spoilt = spoilt;
        this.thread = Thread.ofVirtual().unstarted(this::run);
    }

    /// @param spoilt whether the planted bug changes one byte of the first member's snapshot
    static SnapshotWatch start(ChaosCluster cluster, SnapshotCheck check, boolean spoilt) {
        SnapshotWatch watch = new SnapshotWatch(cluster, check, spoilt);
        watch.thread.start();
        return watch;
    }

    /// Reads the last snapshots.
    @Override
    public void close() {
        ending = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!ending) {
                Thread.sleep(PAUSE);
                cluster.members().forEach(this::look);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(ChaosMember member) {
        for (Path file : saved(member)) {
            String name = file.getFileName().toString();
            try {
                // A new member may receive the same snapshot as the one it replaces.
                String version = member.name() + name + Files.getLastModifiedTime(file);
                if (!read.contains(version)) {
                    byte[] bytes = Files.readAllBytes(file);
                    if (spoilt && member.number() == 0) {
                        bytes[bytes.length / 2] ^= 1;
                    }
                    // A fault registers the file before it damages it.
                    if (!member.damagedFiles().contains(file)) {
                        check.saw(member.name(), name, bytes);
                    }
                    read.add(version);
                }
            } catch (IOException e) {
                // The file was pruned, or its disk has failed. Another snapshot will follow.
            }
        }
    }

    private static List<Path> saved(ChaosMember member) {
        try (Stream<Path> files = Files.list(member.disks().dataDir().resolve("member/snap"))) {
            return files.filter(file -> file.toString().endsWith(".snap"))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}

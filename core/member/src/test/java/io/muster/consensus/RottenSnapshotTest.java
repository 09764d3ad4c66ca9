package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.member.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bits of the leader's newest snapshot flip on its disk, in the midst of a value, while the leader runs.
@Tag("integration")
class RottenSnapshotTest {
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final String VALUE = "x".repeat(300_000);

    @TempDir
    private Path root;

    @Test
    void aNewMemberGetsWhatWasWritten() throws IOException {
        try (TestCluster cluster = TestCluster.start(root, 1, SNAPSHOT_ENTRIES)) {
            cluster.awaitLeader();
            writeUntilSnapshot(cluster, 1);
            rot(cluster, 1);
            long newcomer = cluster.join(1);
            assertEquals(VALUE, cluster.get(newcomer, "/large", Consistency.LINEARIZABLE));
        }
    }

    /// The group has written nothing since the snapshot: there is no newer state that another could be taken of.
    @Test
    void aMemberThatWasAwayGetsWhatWasWritten() throws IOException {
        try (TestCluster cluster = TestCluster.start(root, 3, SNAPSHOT_ENTRIES)) {
            long away = cluster.awaitFollower();
            long leader = cluster.awaitLeader();
            cluster.stop(away);
            writeUntilSnapshot(cluster, leader);
            rot(cluster, leader);
            cluster.startMember(away);
            assertEquals(VALUE, cluster.get(away, "/large", Consistency.LINEARIZABLE));
        }
    }

    private static void writeUntilSnapshot(TestCluster cluster, long leader) {
        cluster.set(leader, "/large", VALUE);
        while (cluster.member(leader).status().index() % SNAPSHOT_ENTRIES != 0) {
            assertTrue(cluster.set(leader, "/a", "b") instanceof Event);
        }
        TestCluster.eventually(
                "a snapshot", () -> newestSnapshot(cluster, leader).isPresent());
    }

    private static void rot(TestCluster cluster, long member) throws IOException {
        Path snapshot = newestSnapshot(cluster, member).orElseThrow();
        try (RandomAccessFile file = new RandomAccessFile(snapshot.toFile(), "rw")) {
            // the value stands there more than once
            for (int eighth = 1; eighth < 8; eighth++) {
                long at = file.length() * eighth / 8;
                file.seek(at);
                int octet = file.read();
                file.seek(at);
                file.write(octet ^ 1);
            }
        }
    }

    private static Optional<Path> newestSnapshot(TestCluster cluster, long member) {
        try (Stream<Path> files = Files.list(cluster.dataDir(member).resolve("member/snap"))) {
            List<Path> snapshots = files.filter(file -> file.toString().endsWith(".snap"))
                    .sorted()
                    .toList();
            return snapshots.isEmpty() ? Optional.empty() : Optional.of(snapshots.getLast());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.muster.keyspace.server.raft;

import static io.muster.keyspace.server.raft.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member whose keyspace has become another than that of the others, and that nothing else would ever show.
class DivergedMemberTest {
    private static final int SNAPSHOT_COUNT = 100;
    private static final int SNAPSHOT_HEADER = 60 + 8 * (3 + 3);

    @TempDir
    private Path root;

    @Test
    void itStopsAndIsNotStartedAgain() throws IOException {
        try (TestCluster cluster = TestCluster.start(root, 3, SNAPSHOT_COUNT)) {
            long leader = cluster.awaitLeader();
            cluster.set(leader, "/a", "right");
            write(cluster, leader, SNAPSHOT_COUNT);
            long follower = cluster.awaitFollower();
            eventually("a snapshot", () -> newestSnapshot(cluster.dataDir(follower))
                    .isPresent());
            cluster.stop(follower);
            falsify(cluster.dataDir(follower));
            cluster.startMember(follower);
            eventually("the other value", () -> cluster.get(follower, "/a", Consistency.LOCAL)
                    .equals("wrong"));

            writeInStep(cluster, follower, 2 * SNAPSHOT_COUNT);

            eventually("the member to stop", () -> !cluster.halts().isEmpty());
            assertEquals(1, cluster.halts().size(), cluster.halts()::toString);
            String last = cluster.halts().getFirst();
            assertTrue(
                    last.contains(cluster.dataDir(follower) + " cannot be trusted: its keyspace as of entry "), last);
            cluster.forgetHalts();
            cluster.stop(follower);
            assertThrows(UnusableDataDir.class, () -> cluster.startMember(follower));
            assertEquals("right", cluster.get(cluster.awaitLeader(), "/a", Consistency.LINEARIZABLE));
        }
    }

    private static void write(TestCluster cluster, long member, int times) {
        for (int i = 0; i < times; i++) {
            cluster.set(member, "/n", Integer.toString(i));
        }
    }

    // A follower that falls behind gets the leader's snapshot, which would repair it.
    private static void writeInStep(TestCluster cluster, long follower, int times) {
        for (int i = 0; i < times && cluster.halts().isEmpty(); i++) {
            String value = Integer.toString(i);
            if (cluster.set(cluster.awaitLeader(), "/step", value) instanceof Event) {
                Eventually.polling("the follower to apply a write", Duration.ofMillis(1))
                        .until(() -> !cluster.halts().isEmpty()
                                || cluster.get(follower, "/step", Consistency.LOCAL)
                                        .equals(value));
            }
        }
    }

    // As memory does that forgets a bit before the checksum is made.
    private static void falsify(Path dataDir) throws IOException {
        Path snapshot = newestSnapshot(dataDir).orElseThrow();
        String text = Files.readString(snapshot, StandardCharsets.ISO_8859_1).replace("right", "wrong");
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        CRC32C sum = new CRC32C();
        sum.update(bytes, SNAPSHOT_HEADER, bytes.length - 4 - SNAPSHOT_HEADER);
        ByteBuffer.wrap(bytes).putInt(bytes.length - 4, (int) sum.getValue());
        Files.write(snapshot, bytes);
    }

    private static Optional<Path> newestSnapshot(Path dataDir) {
        try (Stream<Path> files = Files.list(dataDir.resolve("member/snap"))) {
            return files.filter(file -> file.toString().endsWith(".snap"))
                    .sorted()
                    .reduce((_, last) -> last);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

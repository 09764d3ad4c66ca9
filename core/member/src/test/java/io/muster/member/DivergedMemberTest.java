package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read.Consistency;
import io.muster.member.health.CheckSettings;
import io.muster.member.health.Divergence;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real members, one of which has data that the log does not explain.
class DivergedMemberTest {
    private static final int SNAPSHOT_COUNT = 100;
    private static final int SNAPSHOT_HEADER = 60 + 8 * (3 + 3);

    @TempDir
    private Path root;

    @Test
    void memberThatRestartsWithOtherDataStopsOnIdleCluster() throws IOException {
        try (TestCluster cluster = TestCluster.start(root, 3, SNAPSHOT_COUNT)) {
            long leader = cluster.awaitLeader();
            cluster.set(leader, "/a", "right");
            write(cluster, leader, SNAPSHOT_COUNT);
            long follower = cluster.awaitFollower();
            eventually("a snapshot", () -> newestSnapshot(cluster.dataDir(follower))
                    .isPresent());
            cluster.stop(follower);
            falsify(cluster.dataDir(follower));
            Path snapshot = newestSnapshot(cluster.dataDir(follower)).orElseThrow();
            byte[] falsified = Files.readAllBytes(snapshot);

            cluster.startMember(follower);

            eventually("the member to stop", () -> !cluster.halts().isEmpty());
            assertEquals(1, cluster.halts().size(), cluster.halts()::toString);
            String last = cluster.halts().getFirst();
            assertTrue(
                    last.contains(cluster.dataDir(follower) + " cannot be trusted: its keyspace as of entry "), last);
            cluster.forgetHalts();
            cluster.stop(follower);
            assertThrows(UnusableDataDir.class, () -> cluster.startMember(follower));
            assertEquals("right", cluster.get(cluster.awaitLeader(), "/a", Consistency.LINEARIZABLE));
            assertArrayEquals(falsified, Files.readAllBytes(snapshot));
            eventually("the report", () -> cluster.member(leader).divergence().equals(otherData(follower, false)));
        }
    }

    @Test
    void twoMembersReportDivergenceUnderWritesAndKeepServing() {
        try (TestCluster cluster = TestCluster.start(root, 2)) {
            // The first batch names the history, so it must not be the stray one.
            eventually("the first write", () -> cluster.set(2, "/a", "0") instanceof Event);
            cluster.stop(2);
            cluster.check(new CheckSettings(Duration.ofMillis(100), true));
            cluster.startMember(2);
            assertEquals(Divergence.NONE, cluster.member(2).divergence());

            Member member = cluster.member(2);
            var stray = Operation.Batch.of(0, 0, List.of(new Command.Set(Key.of("/stray"), false, "", null, false)));
            member.engine()
                    .execute(() ->
                            member.parts().state.apply(stray, member.status().index()));

            eventually("both reports", () -> {
                write(cluster, 1, 5);
                return cluster.member(1).divergence().equals(otherData(2, true))
                        && member.divergence().equals(otherData(1, true));
            });
            eventually("a write", () -> cluster.set(2, "/a", "1") instanceof Event);
        }
    }

    private static Divergence otherData(long member, boolean inDoubt) {
        return new Divergence(Set.of(member), Set.of(), inDoubt);
    }

    private static void write(TestCluster cluster, long member, int times) {
        for (int i = 0; i < times; i++) {
            cluster.set(member, "/n", Integer.toString(i));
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

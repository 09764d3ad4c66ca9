package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 3 catches up with a state of about a hundred parts.
@Tag("integration")
class StateTransferTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 4000;
    private static final long STATE_BYTES = (long) KEYS * VALUE_BYTES;
    private static final int TRAILER_BYTES = 20;

    /// Under version 1, the leader saves many snapshots during the transfer. At 12 kB/s, one part takes longer than
    /// the engine waits before it repeats a request.
    @ParameterizedTest
    @CsvSource({"1, 100000", "2, 100000", "2, 12000"})
    void anEmptyMemberCatchesUpUnderWritesAndReceivesNothingTwice(int version, long bytesPerSecond) {
        EngineCluster cluster = filled(version);
        // The log after the last snapshot must not be sent on top of it.
        fill(cluster, KEYS * 9 / 10);
        EngineCluster.Node third = cluster.third();
        long term = cluster.leader().engine().status().term();
        long logBefore = cluster.follower().bytesReceived;
        third.bytesPerSecond = bytesPerSecond;
        third.start();
        int writes = 0;
        for (; !third.hasAll(); writes++) {
            assertTrue(writes < 2000, "it does not catch up");
            cluster.write("/clock", 10);
            cluster.run(Duration.ofMillis(4_000_000 / bytesPerSecond));
        }
        assertTrue(writes > 3 * EngineCluster.SNAPSHOT_ENTRIES, "the transfer was too quick for this test");
        long newLog = cluster.follower().bytesReceived - logBefore;
        assertTrue(third.bytesReceived <= 1.3 * STATE_BYTES + newLog, third.bytesReceived + " bytes");
        assertEquals(1, third.replica.loads);
        assertEquals(term, third.engine().status().term());
        assertCatchesUp(cluster);
    }

    @Test
    void aMemberThatWasAwayGetsTheLogFromDiskEvenFromALeaderThatNeverHeardFromIt() {
        EngineCluster cluster = filled(2);
        cluster.third().start();
        assertCatchesUp(cluster);
        cluster.third().stop();
        for (int i = 0; i < 5 * EngineCluster.SNAPSHOT_ENTRIES; i++) {
            cluster.write("/clock", 100);
        }
        EngineCluster.Node next = cluster.follower();
        CompletableFuture<Boolean> handedOver = cluster.leader().engine().handOver(_ -> true);
        cluster.runUntil(
                "the next leader",
                () -> handedOver.isDone() && next.engine().status().role() == MemberRole.LEADER);
        cluster.third().bytesReceived = 0;
        cluster.third().start();
        assertCatchesUp(cluster);
        assertTrue(cluster.third().bytesReceived < STATE_BYTES / 10, cluster.third().bytesReceived + " bytes");
    }

    @Test
    void onlyTheLeaderKeepsEntriesInMemoryAndOnlyWhileAMemberLacksThem() {
        EngineCluster cluster = new EngineCluster(() -> new MapReplica(2), 10_000, EngineSizes.ofProcess());
        fill(cluster, 2 * KEYS);
        assertTrue(cluster.leader().engine().node().hasEntry(10));
        assertFalse(cluster.follower().engine().node().hasEntry(10));

        cluster.third().start();
        assertCatchesUp(cluster);
        fill(cluster, 2 * KEYS);
        assertFalse(cluster.leader().engine().node().hasEntry(10));
    }

    @Test
    void consecutiveLargeEntriesCrossANarrowLinkOnce() {
        EngineCluster cluster = new EngineCluster(() -> new MapReplica(2), 10_000, EngineSizes.ofProcess());
        cluster.write("/first", 1);
        cluster.third().start();
        assertCatchesUp(cluster);
        cluster.third().engine().ownWriteCommitted();
        cluster.follower().stop();
        cluster.third().bytesPerSecond = 500_000;
        for (int i = 0; i < 6; i++) {
            cluster.write("/large", 300_000);
        }
        assertTrue(cluster.third().bytesReceived < 1_900_000, cluster.third().bytesReceived + " bytes");
    }

    /// The log is still in memory, so the engine sends it. Each request takes several heartbeat intervals.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeRequestIsRepeatedOnlyIfItWasLost(boolean lost) {
        EngineCluster cluster = new EngineCluster(() -> new MapReplica(2), 10_000, EngineSizes.ofProcess());
        for (int round = 0; round < 5; round++) {
            fill(cluster, KEYS);
        }
        AtomicInteger requests = new AtomicInteger();
        EngineCluster.Node third = cluster.third();
        cluster.onTheWay = message -> lost && message.remaining() > STATE_BYTES && requests.incrementAndGet() == 2
                ? heartbeatFor(MessageReader.decode(1, message.duplicate()))
                : message;
        third.bytesPerSecond = 1_000_000;
        third.start();
        assertCatchesUp(cluster);
        assertTrue(
                third.bytesReceived < (lost ? 1.3 : 1.05) * cluster.follower().bytesReceived,
                third.bytesReceived + " bytes");
        assertEquals(0, third.replica.loads);
    }

    @Test
    void aRestartedMemberResumesTheTransfer() {
        EngineCluster cluster = filled(2);
        EngineCluster.Node third = cluster.third();
        third.start();
        cluster.runUntil("most parts", () -> third.bytesReceived > STATE_BYTES * 3 / 4);
        third.stop();
        assertEquals(0, third.replica.loads);
        third.start();
        assertCatchesUp(cluster);
        assertTrue(third.bytesReceived < 1.3 * STATE_BYTES, third.bytesReceived + " bytes");
    }

    /// The log of a restarted leader begins after its snapshot, so it cannot tell the term of the snapshot's entry.
    @Test
    void aLostRequestAfterTheSnapshotDoesNotCauseAnotherSnapshot() {
        EngineCluster cluster = filled(2);
        int saved = cluster.leader().replica.snapshots;
        for (int key = 0; cluster.leader().replica.snapshots == saved; key++) {
            cluster.write("/" + key % KEYS, VALUE_BYTES);
        }
        fill(cluster, KEYS / 10);
        List<EngineCluster.Node> both = List.of(cluster.leader(), cluster.follower());
        both.forEach(EngineCluster.Node::stop);
        both.forEach(EngineCluster.Node::start);
        cluster.run(Duration.ofSeconds(10));
        AtomicInteger requests = new AtomicInteger();
        cluster.onTheWay = message -> cluster.third().replica.loads == 1
                        && MessageReader.decode(1, message.duplicate()) instanceof AppendEntriesRequest request
                        && !request.getLogEntries().isEmpty()
                        && requests.incrementAndGet() == 1
                ? heartbeatFor(request)
                : message;
        cluster.third().start();
        assertCatchesUp(cluster);
        assertTrue(requests.get() > 0);
        assertEquals(1, cluster.third().replica.loads);
    }

    @Test
    void onlyThePartThatWasDamagedInTransitIsSentAgain() {
        EngineCluster cluster = filled(2);
        AtomicInteger parts = new AtomicInteger();
        cluster.onTheWay = message -> isPart(message) && parts.incrementAndGet() == 50 ? damaged(message) : message;
        cluster.third().start();
        assertCatchesUp(cluster);
        assertTrue(parts.get() > 50 && cluster.third().bytesReceived < 1.3 * STATE_BYTES);
    }

    @Test
    void aSnapshotThatDoesNotMatchItsChecksumIsNotInstalled() {
        EngineCluster cluster = filled(2);
        AtomicInteger parts = new AtomicInteger();
        cluster.onTheWay = message -> {
            if (isPart(message) && parts.incrementAndGet() == 50) {
                byte[] content = new byte[EngineCluster.PART_BYTES];
                damaged(message).get(message.limit() - TRAILER_BYTES - content.length, content);
                message.putInt(
                        message.limit() - 4, SnapshotPart.of(content, null).checksum());
            }
            return message;
        };
        cluster.third().start();
        assertCatchesUp(cluster);
        assertEquals(1, cluster.third().replica.loads);
        assertTrue(cluster.third().bytesReceived > 1.5 * STATE_BYTES);
    }

    @Test
    void theTransferWorksWithoutTheFieldsThatVersion1Lacks() {
        EngineCluster cluster = filled(1);
        cluster.onTheWay = message -> message.limit(message.limit()
                - (isPart(message) ? TRAILER_BYTES : message.get(0) == MessageKind.NOT_APPENDED ? 8 : 0));
        cluster.third().start();
        assertCatchesUp(cluster);
    }

    @Test
    void thePinOfADeadMemberExpires() {
        EngineCluster cluster = filled(1);
        cluster.third().start();
        cluster.runUntil("some parts", () -> cluster.third().bytesReceived > STATE_BYTES / 10);
        cluster.third().stop();
        Path pinned = cluster.leader().snapshots().getLast();
        fill(cluster, 3 * EngineCluster.SNAPSHOT_ENTRIES);
        assertTrue(cluster.leader().snapshots().contains(pinned));
        cluster.run(Duration.ofSeconds(61));
        fill(cluster, 2 * EngineCluster.SNAPSHOT_ENTRIES);
        assertFalse(cluster.leader().snapshots().contains(pinned));
    }

    /// The last part is held back, and the follower only responds to heartbeats, as it does while it loads.
    @Test
    void thePinOutlastsASlowLoad() {
        EngineCluster cluster = filled(1);
        List<ByteBuffer> held = new ArrayList<>();
        cluster.onTheWay = message -> {
            if (!(MessageReader.decode(1, message.duplicate()) instanceof InstallSnapshotRequest request)) {
                return message;
            }
            SnapshotChunk part = request.getSnapshotChunk();
            if (part != null && part.getSnapshotChunkIndex() == request.getTotalSnapshotChunkCount() - 1) {
                held.add(message);
            }
            return held.isEmpty() ? message : heartbeatFor(request);
        };
        cluster.third().start();
        cluster.runUntil("the last part", () -> !held.isEmpty());
        fill(cluster, KEYS);
        cluster.run(Duration.ofSeconds(70));
        cluster.onTheWay = message ->
                !held.isEmpty() && MessageReader.decode(1, message.duplicate()) instanceof InstallSnapshotRequest
                        ? held.removeFirst()
                        : message;
        assertCatchesUp(cluster);
        assertEquals(1, cluster.third().replica.loads);
    }

    @Test
    void aSnapshotThatTakesMinutesToSaveIsSentDespiteTheWritesMeanwhile() {
        EngineCluster cluster = filled(2);
        MapReplica leader = cluster.leader().replica;
        for (int saved = leader.snapshots; leader.snapshots == saved; ) {
            fill(cluster, 1);
        }
        fill(cluster, KEYS / 2);
        int expected = leader.snapshots + 1;
        leader.ready = new CompletableFuture<>();
        cluster.third().start();
        cluster.runUntil("the snapshot", () -> leader.snapshots == expected);
        fill(cluster, KEYS / 2);
        cluster.run(Duration.ofSeconds(70));
        leader.ready.complete(null);
        assertCatchesUp(cluster);
        assertEquals(expected, leader.snapshots);
    }

    @Test
    void aDiskThatLosesEverySnapshotGetsOnlyOneMoreUntilTheNextIsDue() throws IOException {
        EngineCluster cluster = filled(1);
        EngineCluster.Node leader = cluster.leader();
        int before = leader.replica.snapshots;
        cluster.third().bytesPerSecond = 100_000;
        cluster.third().start();
        for (int round = 0; round < 100; round++) {
            for (Path snapshot : leader.snapshots()) {
                leader.disk.delete(snapshot);
            }
            cluster.run(Duration.ofMillis(100));
        }
        assertTrue(leader.replica.snapshots - before <= 2, leader.replica.snapshots - before + " snapshots");
        assertFalse(cluster.third().hasAll());
        fill(cluster, EngineCluster.SNAPSHOT_ENTRIES);
        assertCatchesUp(cluster);
    }

    @Test
    void aLargeStateIsSavedWhenTheLogHasGrownByItsSizeAndSurvivesARestartBeforeThat() {
        EngineCluster cluster = filled(2);
        EngineCluster.Node follower = cluster.follower();
        // Start at a snapshot of the whole state.
        int saved = follower.replica.snapshots + 1;
        for (int key = 0; follower.replica.snapshots < saved; key++) {
            cluster.write("/" + key % KEYS, VALUE_BYTES);
        }
        fill(cluster, KEYS * 9 / 10);
        assertEquals(saved, follower.replica.snapshots);
        follower.stop();
        follower.start();
        assertTrue(follower.replica.applied > KEYS / 2);
        cluster.runUntil("the follower", follower::hasAll);
        assertEquals(cluster.leader().replica.values(), follower.replica.values());
        fill(cluster, KEYS / 5);
        assertEquals(saved + 1, follower.replica.snapshots);
    }

    private static EngineCluster filled(int version) {
        EngineCluster cluster = new EngineCluster(() -> new MapReplica(version));
        fill(cluster, KEYS);
        fill(cluster, KEYS);
        return cluster;
    }

    private static void fill(EngineCluster cluster, int keys) {
        for (int key = 0; key < keys; key++) {
            cluster.write("/" + key, VALUE_BYTES);
        }
    }

    private static void assertCatchesUp(EngineCluster cluster) {
        cluster.runUntil("member 3", cluster.third()::hasAll);
        assertTrue(
                cluster.leader().replica.values().equals(cluster.third().replica.values()), "the states differ");
    }

    private static ByteBuffer heartbeatFor(RaftMessage request) {
        return MessageWriter.encode(TransferMessages.probe(request.getSender(), request.getTerm(), 0, 0)
                        .setFlowControlSequenceNumber(1)
                        .build())
                .position(5);
    }

    private static boolean isPart(ByteBuffer message) {
        return MessageReader.decode(1, message.duplicate()) instanceof InstallSnapshotRequest request
                && request.getSnapshotChunk() != null;
    }

    private static ByteBuffer damaged(ByteBuffer part) {
        int at = part.limit() - TRAILER_BYTES - 100;
        return part.put(at, (byte) (part.get(at) ^ 1));
    }
}

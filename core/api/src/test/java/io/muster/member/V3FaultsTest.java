package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static io.muster.member.V3Writes.compact;
import static io.muster.member.V3Writes.delete;
import static io.muster.member.V3Writes.error;
import static io.muster.member.V3Writes.fill;
import static io.muster.member.V3Writes.fingerprint;
import static io.muster.member.V3Writes.get;
import static io.muster.member.V3Writes.ok;
import static io.muster.member.V3Writes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.Event;
import io.muster.member.queue.WriteQueue;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.MemoryDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The v3 log under faults of disk, memory, network and clock. The stores are in memory.
@Tag("integration")
class V3FaultsTest {
    @TempDir
    private Path root;

    private final Map<Long, MemoryV3Disk> disks = new HashMap<>();

    // etcd 13766, 14685
    @Test
    void aStoreThatLosesItsLastWritesAppliesEachEntryOnce() {
        try (TestCluster cluster = start(1)) {
            fill(cluster.member(1), "k", 30);
            ok(cluster.member(1).v3().propose(compact(20)));
            ok(cluster.member(1).v3().defragment());
            store(1).current().flush();
            fill(cluster.member(1), "k", 5);
            List<Long> before = fingerprint(cluster.member(1));
            assertTrue(store(1).current().unflushedWrites() > 0);
            // The flush at the stop fails.
            store(1).diskFull(true);
            cluster.stop(1);
            store(1).diskFull(false);
            cluster.startMember(1);
            assertEquals(36, cluster.member(1).v3().state().revision());
            assertEquals(before, fingerprint(cluster.member(1)));
        }
    }

    // etcd 14370
    @Test
    void aSingleMemberNeitherAppliesNorRespondsBeforeItsLogIsOnDisk() {
        try (TestCluster cluster = start(1)) {
            V3Log log = cluster.member(1).v3();
            long revision = put(cluster.member(1), "a", "1");
            long last = cluster.member(1).engine().lastIndex();
            CountDownLatch disk = new CountDownLatch(1);
            cluster.disk(1).hung = disk;
            var write = log.propose(put("a", "2"));
            try {
                eventually("the fsync", () -> cluster.member(1).disk().slow().isPositive());
                await(log.purged());
                assertFalse(write.isDone());
                assertEquals(revision, log.state().revision());
            } finally {
                disk.countDown();
            }
            ok(write);
            assertTrue(log.state().appliedIndex() > last);
        }
    }

    // etcd 20418, 21375
    @Test
    void aReadOnADeposedLeaderWaitsForTheNewLeadersWrites() {
        try (TestCluster cluster = start(3)) {
            long deposed = cluster.awaitLeader();
            put(cluster.member(deposed), "a", "old");
            cluster.isolate(deposed);
            long revision = put(cluster.member(cluster.awaitLeader()), "a", "new");
            store(deposed).diskFull(true);
            var read = cluster.member(deposed).v3().linearize();
            cluster.rejoin(deposed);
            long index = cluster.member(cluster.awaitLeader()).status().index();
            eventually("the log", () -> cluster.member(deposed).status().index() >= index);
            store(deposed).diskFull(false);
            // On a busy machine it may time out, but it is never stale.
            assertTrue(!(await(read) instanceof Result.Ok<MvccState>(MvccState seen)) || seen.revision() == revision);
            assertEquals(revision, fingerprint(cluster.member(deposed)).getFirst());
        }
    }

    @Test
    void aFullDiskHoldsBackTheLogAndLosesNothing() {
        try (TestCluster cluster = start(1)) {
            Member member = cluster.member(1);
            put(member, "a", "1");
            long term = member.status().term();
            store(1).diskFull(true);
            var _ = member.v3().propose(put("waits", "1"));
            eventually("the refusal", () -> {
                var write = member.v3().propose(put("a", "1"));
                return write.isDone() && error(write).text().startsWith(V3Error.NO_SPACE.text() + ": ");
            });
            assertFalse(member.disk().trouble().isEmpty(), "health checks report it");
            assertInstanceOf(Event.class, cluster.set(1, "/v2", "continues"));
            var _ = member.v3().propose(delete("x".repeat(17 << 20)));
            eventually("back-pressure", () -> member.parts().state.isBacklogged());
            long last = member.engine().lastIndex();
            var held = member.v3().propose(delete("a"));
            var turn = new CompletableFuture<Long>();
            member.engine().execute(() -> turn.complete(member.engine().lastIndex()));
            assertTrue(await(turn) <= last + 1 && !held.isDone());

            store(1).diskFull(false);
            eventually("writes", () -> await(member.v3().propose(put("b", "2"))) instanceof Result.Ok);
            assertEquals("1", get(member, "waits"));
            assertEquals(term, member.status().term());
        }
    }

    @Test
    void veryLargeWriteWaitsUntilMemoryIsFree() {
        try (TestCluster cluster = start(1)) {
            Member member = cluster.member(1);
            fill(member, "k", 1);
            var write = put("a", "x".repeat(Math.toIntExact(WriteQueue.EXCLUSIVE_BYTES)));
            cluster.heap(1).keep(85);
            eventually("the shortage", () -> member.disk().refusal() != null);
            var large = member.v3().propose(write);
            assertFalse(large.isDone());
            cluster.heap(1).keep(70);
            ok(member.v3().propose(delete("k0")));
            ok(large);
        }
    }

    @Test
    void whileMemoryOrSpaceIsShortOnlyWritesThatAddDataAreRefused() {
        try (TestCluster cluster = start(1)) {
            Member member = cluster.member(1);
            fill(member, "k", 2);
            cluster.heap(1).keep(85);
            eventually("the shortage", () -> member.disk().refusal() != null);
            String text = error(member.v3().propose(put("a", "1"))).text();
            assertTrue(text.startsWith("etcdserver: too many requests: no memory left: 85 of 100 MB"), text);
            ok(member.v3().propose(delete("k0")));
            cluster.heap(1).keep(70);
            eventually("memory", () -> member.disk().refusal() == null);

            cluster.disk(1).space.set(0);
            eventually("the shortage", () -> member.disk().refusal() != null);
            text = error(member.v3().propose(put("a", "1"))).text();
            assertTrue(text.startsWith(V3Error.NO_SPACE.text() + ": no space left for "), text);
            ok(member.v3().propose(delete("k1")));
            ok(member.v3().propose(compact(5)));
            cluster.disk(1).space.set(Long.MAX_VALUE);
            eventually("space", () -> member.disk().refusal() == null);
            assertEquals(6, put(member, "a", "1"));
        }
    }

    @Test
    void theWorkOfALargeDeleteDoesNotCountAsSlowness() {
        try (TestCluster cluster = start(1)) {
            Member member = cluster.member(1);
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = 0; i < 12_000; i++) {
                puts.addSuccessBuilder().setRequestPut(put("k" + i, "").getPut());
            }
            // A busy machine can use up the allowance of the steps before the write.
            eventually("the clock to stand still", () -> {
                ok(member.v3().propose(V3Command.newBuilder().setTxn(puts).build()));
                var stoodStill = new CompletableFuture<Boolean>();
                store(1).current().beforeWrite(() -> {
                    Duration slowness = member.parts().state.applyDelay();
                    Duration stall = member.v3().stall();
                    eventually("time to pass", () -> member.v3().stall().compareTo(stall) > 0);
                    stoodStill.complete(slowness.equals(member.parts().state.applyDelay()));
                });
                V3Command.Builder all = delete("k").toBuilder();
                all.getDeleteRangeBuilder().setRangeEnd(ByteString.copyFromUtf8("l"));
                ok(member.v3().propose(all.build()));
                return await(stoodStill);
            });
        }
    }

    @Test
    void aFaultOfTheStoreHaltsTheMember() {
        try (TestCluster cluster = start(1)) {
            put(cluster.member(1), "a", "1");
            store(1).current().close();
            var write = cluster.member(1).v3().propose(put("a", "2"));
            eventually("the halt", () -> !cluster.halts().isEmpty());
            cluster.forgetHalts();
            cluster.stop(1);
            assertEquals(V3Error.STOPPED, error(write));
        }
    }

    @Test
    void aMemberWithOtherV3DataStops() {
        try (TestCluster cluster = start(3)) {
            put(cluster.member(1), "a", "right");
            long wrong = cluster.awaitFollower();
            long index = ok(cluster.member(wrong).v3().linearize()).appliedIndex();
            cluster.stop(wrong);
            store(wrong).discard();
            new MvccStore(store(wrong).current()).apply(index, Instant.EPOCH, List.of(put("a", "wrong")));
            cluster.startMember(wrong);
            eventually("the halt", () -> !cluster.halts().isEmpty());
            assertTrue(
                    cluster.halts().getFirst().contains("m" + wrong + " cannot be trusted"), cluster.halts()::toString);
            cluster.forgetHalts();
        }
    }

    @Test
    void commandsNeedClusterVersion3() {
        try (TestCluster cluster = TestCluster.startAtFirstVersion(root, 1, 10_000)) {
            assertEquals(V3Error.NOT_CAPABLE, error(cluster.member(1).v3().propose(put("a", "1"))));
            assertEquals(V3Error.NOT_CAPABLE, error(cluster.member(1).v3().linearize()));
            assertFalse(Files.exists(cluster.dataDir(1).resolve("member/v3")));
        }
    }

    private TestCluster start(int size) {
        TestCluster cluster = TestCluster.startStable(root, size);
        for (long id : cluster.ids()) {
            disks.put(id, new MemoryV3Disk());
        }
        cluster.v3Disks.putAll(disks);
        return cluster;
    }

    private MemoryDirectory store(long id) {
        return Objects.requireNonNull(disks.get(id)).directory();
    }
}

package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.common.cluster.Feature;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.PutRequest;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.mvcc.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three members, of which some run short of memory.
class MemoryQuorumTest {
    private static final int HEAP_BYTES = 20_000;
    private static final String VALUE = "x".repeat(200);
    private static final int KEYS_PER_HEAP = HEAP_BYTES / VALUE.length();
    private static final Key DIRECTORY = Key.of("/d");

    private final ScriptedWorld cluster = new ScriptedWorld(1, 3);
    private final SimulatedMember small = cluster.member(1);
    private final SimulatedMember large = cluster.member(2);
    private int keys;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void quorumContinuesAndTheFullMemberReturnsAfterDeletes(long leader) {
        start(leader, 1);
        fill(2 * KEYS_PER_HEAP);

        assertInstanceOf(Result.Ok.class, putV3(large));
        assertNull(large.member().disk().refusal());
        assertFalse(small.isLeader());
        assertHasStopped();

        // The log to this entry is too much for it, and so is any snapshot before it.
        assertInstanceOf(Event.class, submit(large, new Command.Delete(DIRECTORY, true, true)));
        awaitRecovery();
    }

    @Test
    void newLeaderSendsNoSnapshotThatDoesNotFit() {
        start(2, 1);
        fill(2 * KEYS_PER_HEAP);
        cluster.makeLeader(3);
        fill(10);
        cluster.runFor(70);
        assertHasStopped();

        small.stop();
        small.heap().enlarge();
        small.start();
        awaitRecovery();
    }

    @Test
    void fullMemberFollowsV3WritesButTakesNoneThatAddData() {
        start(2);
        fill(KEYS_PER_HEAP - 10);
        small.heap().limitTo(HEAP_BYTES);
        cluster.runFor(2);

        for (int i = 0; i < 50; i++) {
            assertInstanceOf(Result.Ok.class, putV3(large));
        }
        assertInstanceOf(Result.Failed.class, putV3(small));
        assertRefused("no memory left: ", set(small));
        assertInstanceOf(Event.class, read(small));
        assertInstanceOf(Event.class, submit(small, new Command.Delete(key(0), false, false)));
    }

    @Test
    void fullMemberCommitsDeletesWhenTheQuorumNeedsIt() {
        start(2, 1);
        while (read(small) instanceof Event) {
            assertTrue(keys < 2 * KEYS_PER_HEAP, "the member still follows");
            fill(1);
        }
        fill(3);
        assertHasStopped();
        cluster.member(3).kill();
        cluster.runFor(2);

        assertRefused("no memory left on a quorum of members", set(large));
        assertInstanceOf(Event.class, submit(large, new Command.Delete(DIRECTORY, true, true)));
        awaitRecovery();
    }

    @Test
    void noMemberAdvisesDeletesWhileTheQuorumNeedsOneThatIsTooFarBehind() {
        start(2, 1);
        fill(2 * KEYS_PER_HEAP);
        assertFalse(large.member().disk().stalled());
        assertRefused("use another member to delete keys", set(small));
        cluster.member(3).kill();
        cluster.runFor(5);

        assertInstanceOf(Failure.class, submit(large, new Command.Delete(key(0), false, false)));
        for (SimulatedMember member : List.of(small, large)) {
            assertRefused("no quorum can commit writes or deletes: member 1 ", set(member));
            assertTrue(member.member().disk().stalled());
        }

        cluster.member(3).start();
        cluster.await("the stall to end", () -> large.member().disk().refusal() == null);
        assertInstanceOf(Event.class, submit(large, new Command.Delete(DIRECTORY, true, true)));
        awaitRecovery();
    }

    @Test
    void equalHeapsRefuseWritesAndAcceptDeletes() {
        start(2, 1, 2, 3);
        while (set(large) instanceof Event) {
            assertTrue(keys < KEYS_PER_HEAP, "writes are still accepted");
        }
        cluster.runFor(2);
        long term = large.member().status().term();

        for (SimulatedMember member : cluster.world().members()) {
            assertRefused("no memory left", set(member));
            assertInstanceOf(Result.Failed.class, putV3(member));
            assertInstanceOf(Event.class, submit(member, new Command.Delete(key(member.id()), false, false)));
        }
        cluster.runFor(15);
        assertEquals(term, large.member().status().term());
        assertInstanceOf(Event.class, submit(small, new Command.Delete(DIRECTORY, true, true)));
        awaitRecovery();
    }

    @Test
    void allRefuseWhileAMemberMayRunAReleaseThatCannotStopFollowing() {
        small.supportUpTo(Feature.MEMORY_QUORUM.version() - 1);
        start(2, 1);
        while (set(large) instanceof Event) {
            assertTrue(keys < KEYS_PER_HEAP, "writes are still accepted");
        }

        assertRefused("no memory left on member 1", set(large));
    }

    private void start(long leader, long... smallOnes) {
        for (long id : smallOnes) {
            cluster.member(id).heap().limitTo(HEAP_BYTES);
        }
        cluster.start(1, 2, 3);
        cluster.makeLeader(leader);
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            assertInstanceOf(Event.class, set(large));
        }
    }

    private void assertHasStopped() {
        assertRefused("has stopped following the log", read(small));
        assertRefused("has stopped following the log", submit(small, new Command.Delete(key(0), false, false)));
        assertNotNull(small.member().disk().refusal());
        assertFitsItsHeap();
    }

    private void awaitRecovery() {
        cluster.await("the small member to catch up", () -> {
            assertFitsItsHeap();
            return small.applied() == cluster.leader().applied()
                    && cluster.world().members().stream()
                            .filter(SimulatedMember::isRunning)
                            .allMatch(member -> member.member().disk().refusal() == null);
        });
        assertInstanceOf(Event.class, set(small));
        assertInstanceOf(Result.Ok.class, putV3(small));
        cluster.world().clients().backUp(small, _ -> {});
        cluster.runFor(1);
    }

    private void assertFitsItsHeap() {
        assertTrue(small.heap().usedBytes() < small.heap().mostBytes() * 5 / 4, "the heap is exceeded");
    }

    private static void assertRefused(String reason, Outcome outcome) {
        String cause = assertInstanceOf(Failure.class, outcome).cause();
        assertTrue(cause.contains(reason), cause);
    }

    // Slowly enough that members look at these tiny heaps between a few writes.
    private Outcome set(SimulatedMember via) {
        Outcome outcome = submit(via, new Command.Set(key(keys), false, VALUE + keys++, null, false));
        cluster.world().runUntil(cluster.world().timeline().nanos() + 50_000_000);
        return outcome;
    }

    private Outcome submit(SimulatedMember via, KeyCommand command) {
        return cluster.await(via.member().keyspace().submit(command));
    }

    private Outcome read(SimulatedMember via) {
        return cluster.await(
                via.member().keyspace().get(new Read(Key.of("/"), false, false, Read.Consistency.LINEARIZABLE)));
    }

    private Result<?> putV3(SimulatedMember via) {
        ByteString text = ByteString.copyFromUtf8(VALUE);
        return cluster.await(via.member()
                .v3()
                .propose(V3Command.newBuilder()
                        .setIdentity(Identity.newBuilder().setRoot(true))
                        .setPut(PutRequest.newBuilder().setKey(text).setValue(text))
                        .build()));
    }

    private static Key key(long number) {
        return Key.of(DIRECTORY.path() + "/" + number);
    }
}

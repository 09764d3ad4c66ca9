package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.PutRequest;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.mvcc.api.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Member 1 of three has stopped following the log for lack of memory, so the quorum needs both others.
class FullMemberTest {
    private static final int HEAP_BYTES = 20_000;
    private static final String VALUE = "x".repeat(200);

    private final ScriptedWorld cluster = new ScriptedWorld(1, 3);
    private int keys;

    @BeforeEach
    void fill() {
        cluster.member(1).heap().limitTo(HEAP_BYTES);
        cluster.start(1, 2, 3);
        cluster.makeLeader(2);
        while (keys < 2 * HEAP_BYTES / VALUE.length()) {
            write();
        }
    }

    @Test
    void onlyTheFullMemberMayBeRemoved() {
        assertEquals(MemberVerdict.UNHEALTHY, remove(3));
        write();
        assertEquals(MemberVerdict.DONE, remove(1));
        write();
    }

    /// The full member's responses keep the leader in office, but it cannot commit a grant.
    @Test
    void aDamagedMemberCompletesTheQuorum() {
        SimulatedMember damaged = cluster.member(3);
        ByteString text = ByteString.copyFromUtf8(VALUE);
        var put = V3Command.newBuilder()
                .setIdentity(Identity.newBuilder().setRoot(true))
                .setPut(PutRequest.newBuilder().setKey(text).setValue(text));
        assertInstanceOf(Result.Ok.class, cluster.await(damaged.member().v3().propose(put.build())));
        cluster.runFor(2);

        damaged.kill();
        damaged.spoilDisk(Move.of(0, Move.Kind.ROT_V3, 3, 3));
        damaged.start();

        cluster.await(
                "the repair", () -> damaged.isRunning() && !damaged.member().lacksLog());
        cluster.await(
                "room on a quorum", () -> cluster.member(2).member().disk().refusal() == null);
        write();
    }

    private MemberVerdict remove(long id) {
        var outcome = cluster.await(cluster.member(2).member().changeForV3(new MemberChange.Remove(id)));
        return assertInstanceOf(MembershipOutcome.class, outcome, outcome::toString)
                .verdict();
    }

    // Slowly enough that the member looks at its tiny heap between a few writes.
    private void write() {
        var set = new Command.Set(Key.of("/" + keys), false, VALUE + keys++, null, false);
        assertInstanceOf(
                Event.class, cluster.await(cluster.member(2).member().keyspace().submit(set)));
        cluster.world().runUntil(cluster.world().timeline().nanos() + 50_000_000);
    }
}

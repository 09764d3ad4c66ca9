package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import org.junit.jupiter.api.Test;

/// Member 1 of three has stopped following the log for lack of memory, so the quorum needs both others.
class FullMemberRemovalTest {
    private static final int HEAP_BYTES = 20_000;
    private static final String VALUE = "x".repeat(200);

    private final ScriptedWorld cluster = new ScriptedWorld(1, 3);
    private int keys;

    @Test
    void onlyTheFullMemberMayBeRemoved() {
        cluster.member(1).heap().limitTo(HEAP_BYTES);
        cluster.start(1, 2, 3);
        cluster.makeLeader(2);
        while (keys < 2 * HEAP_BYTES / VALUE.length()) {
            write();
        }

        assertEquals(MemberVerdict.UNHEALTHY, remove(3));
        write();
        assertEquals(MemberVerdict.DONE, remove(1));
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

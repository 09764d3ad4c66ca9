package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.Member;
import io.muster.member.MemberProbe;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The removal of a voter beside an added member that has never started, and has a provisional vote.
class ProvisionalRemovalTest {
    private static final long STEP_NANOS = 100_000;

    @Test
    void oneOfTwoVotersMayDieOnceItsRemovalIsDecided() {
        ScriptedWorld cluster = withUnstartedMember(2);

        removeAndKill(cluster, 1, 2);

        assertEquals(Set.of(1L), cluster.leader().member().voters());
    }

    @Test
    void oneOfFourMayDieWhileAnotherIsDownAndAFollowerWasAsked() {
        ScriptedWorld cluster = withUnstartedMember(4);
        cluster.member(3).kill();
        cluster.runFor(3);

        removeAndKill(cluster, 2, 4);

        assertEquals(Set.of(1L, 2L, 3L), cluster.leader().member().voters());
    }

    @Test
    void theProvisionalVoteReturnsIfNoRemovalFollows() {
        ScriptedWorld cluster = withUnstartedMember(4);
        Member leader = cluster.member(1).member();
        cluster.member(3).kill();
        cluster.runFor(3);

        var _ = MemberProbe.change(cluster.member(2).member(), new MemberChange.Remove(4));
        stepUntil(cluster, () -> !leader.latestVoters().contains(5L));
        cluster.member(2).kill();
        cluster.start(2, 3);

        cluster.await(
                "the provisional vote",
                () -> cluster.leader().member().latestVoters().size() == 5);
    }

    private static ScriptedWorld withUnstartedMember(int size) {
        var cluster = new ScriptedWorld(1, size);
        cluster.start(LongStream.rangeClosed(1, size).toArray());
        cluster.makeLeader(1);
        cluster.runFor(1);
        var added = new MemberInfo(size + 1, "", World.info(size + 1).peerUrls(), List.of());
        var _ = cluster.await(MemberProbe.change(cluster.member(1).member(), new MemberChange.Add(added)));
        cluster.runFor(1);
        assertEquals(size + 1, cluster.member(1).member().latestVoters().size());
        return cluster;
    }

    private static void removeAndKill(ScriptedWorld cluster, long via, long id) {
        Member leader = cluster.member(1).member();
        var response = MemberProbe.change(cluster.member(via).member(), new MemberChange.Remove(id));
        stepUntil(cluster, () -> leader.members().stream().noneMatch(member -> member.id() == id));
        cluster.member(id).kill();
        assertEquals(
                MemberVerdict.DONE,
                assertInstanceOf(MembershipOutcome.class, cluster.await(response))
                        .verdict());
    }

    // In steps that are shorter than a round trip.
    private static void stepUntil(ScriptedWorld cluster, BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertTrue(step < 100_000, "waited in vain");
            cluster.world().runUntil(cluster.world().timeline().nanos() + STEP_NANOS);
        }
    }
}

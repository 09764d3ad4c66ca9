package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.membership.ClusterRecord.FIRST_VERSION;
import static io.muster.keyspace.membership.ClusterRecord.LATEST_VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.MemberProbe;
import io.muster.mvcc.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The raise of the cluster version while members are down.
class RememberedVersionsTest {
    private static final int PREVIOUS_VERSION = LATEST_VERSION - 1;

    // Longer than a raise waits for a member that may be restarting.
    private static final int SETTLE_SECONDS = 15;

    private final ScriptedWorld cluster = new ScriptedWorld(1, 5);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberDiesBeforeTheLastOneStarts(boolean leader) {
        cluster.start(1, 2, 3, 4);
        cluster.runFor(5);
        (leader ? cluster.leader() : cluster.follower()).kill();
        cluster.start(5);

        assertServesV3(5);
        assertSettlesAt(LATEST_VERSION);
    }

    @Test
    void allMembersRestartInBetween() {
        cluster.start(1, 2, 3, 4);
        cluster.runFor(5);
        cluster.world().members().forEach(SimulatedMember::losePower);
        cluster.start(1, 2, 3, 5);

        assertSettlesAt(LATEST_VERSION);
        assertServesV3(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberDiesBeforeThereIsALeaderAndOnlyAFollowerHasSeenIt(boolean v3InBetween) {
        cluster.start(1, 2);
        cluster.runFor(2);
        cluster.member(1).kill();
        cluster.start(3, 4);
        cluster.makeLeader(3);
        if (v3InBetween) {
            assertServesV3(4);
        }
        cluster.start(5);

        assertSettlesAt(LATEST_VERSION);
    }

    @Test
    void raiseForV3KeepsTheVersionsOfAllStartedMembers() {
        cluster.start(1, 2, 3, 4);
        assertServesV3(4);
        assertSettlesAt(Feature.V3_API.version());
        cluster.member(4).kill();
        cluster.start(5);

        assertSettlesAt(LATEST_VERSION);
    }

    @Test
    void memberThatNobodyHasSeenBlocksTheRaise() {
        cluster.start(1, 2, 3, 4);

        assertSettlesAt(FIRST_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_VERSION, PREVIOUS_VERSION})
    void upgradedMemberDiesDuringARollingUpgrade(int version) {
        startAt(version);
        restart(LATEST_VERSION, 1);
        cluster.member(1).kill();
        restart(LATEST_VERSION, 2, 3, 4);
        cluster.member(2).kill();
        assertSettlesAt(version);
        restart(LATEST_VERSION, 5);

        assertSettlesAt(LATEST_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_VERSION, PREVIOUS_VERSION})
    void memberThatWentBackBlocksTheRaiseWhileItIsDown(int version) {
        startAt(version);
        restart(LATEST_VERSION, 1, 2, 3, 4);
        // Member 2 misses the rollback, and leads later.
        cluster.member(2).kill();
        restart(version, 1);
        cluster.member(1).kill();
        cluster.start(2);
        cluster.makeLeader(2);
        restart(LATEST_VERSION, 5);
        assertSettlesAt(version);

        restart(LATEST_VERSION, 1);
        assertSettlesAt(LATEST_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_VERSION, PREVIOUS_VERSION})
    void memberMayGoBackWhileTheLastOneIsUpgraded(int version) {
        startAt(version);
        restart(LATEST_VERSION, 1, 2, 3, 4);
        cluster.member(1).stop();
        restart(LATEST_VERSION, 5);
        restart(version, 1);

        assertSettlesAt(version);
        assertEquals(cluster.leader().applied(), cluster.member(1).applied());
    }

    @Test
    void learnerBlocksTheRaiseUntilItHasRunWithTheNewVersion() {
        startAt(PREVIOUS_VERSION);
        MemberInfo learner = World.info(6);
        var nameless = new MemberInfo(6, "", learner.peerUrls(), List.of());
        var _ = cluster.await(MemberProbe.change(cluster.leader().member(), new MemberChange.AddLearner(nameless, 1)));
        restart(LATEST_VERSION, 1, 2, 3, 4);
        cluster.world().join(learner, cluster.leader().member().members());
        restart(PREVIOUS_VERSION, 6);
        cluster.member(6).kill();
        restart(LATEST_VERSION, 5);
        assertSettlesAt(PREVIOUS_VERSION);

        restart(PREVIOUS_VERSION, 5);
        restart(LATEST_VERSION, 6);
        cluster.member(6).kill();
        restart(LATEST_VERSION, 5);
        assertSettlesAt(LATEST_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_VERSION, PREVIOUS_VERSION})
    void removedMemberNoLongerCounts(int version) {
        startAt(version);
        restart(LATEST_VERSION, 1, 2, 3, 4);
        cluster.member(5).kill();
        cluster.member(4).kill();
        assertSettlesAt(version);
        var _ = cluster.await(MemberProbe.change(cluster.leader().member(), new MemberChange.Remove(5)));

        assertSettlesAt(LATEST_VERSION);
    }

    private void startAt(int version) {
        cluster.world().members().forEach(member -> member.supportUpTo(version));
        cluster.start(1, 2, 3, 4, 5);
        cluster.runFor(5);
    }

    private void restart(int version, long... ids) {
        for (long id : ids) {
            cluster.member(id).stop();
            cluster.member(id).supportUpTo(version);
            cluster.start(id);
            cluster.runFor(4);
        }
    }

    private void assertServesV3(long id) {
        assertInstanceOf(
                Result.Ok.class, cluster.await(cluster.member(id).member().v3().linearize()));
    }

    private void assertSettlesAt(int version) {
        cluster.runFor(SETTLE_SECONDS);
        ClusterRecord record = cluster.leader().member().cluster();
        assertEquals(version, record.version());
        if (version == FIRST_VERSION) {
            assertEquals(ClusterRecord.INITIAL, record, "the first release cannot read any other record");
        }
    }
}

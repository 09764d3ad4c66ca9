package io.muster.member;

import static io.muster.keyspace.membership.MemberVerdict.DONE;
import static io.muster.keyspace.membership.MemberVerdict.LAST_VOTER;
import static io.muster.keyspace.membership.MemberVerdict.UNHEALTHY;
import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.replica.ReconfigCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Membership changes that would cost the quorum, on real members.
@Tag("integration")
class ReconfigCheckTest {
    private static final MemberChange ADD =
            new MemberChange.Add(new MemberInfo(9, "", List.of("http://127.0.0.1:1"), List.of()));

    @TempDir
    Path root;

    @Test
    void whileAMemberIsDownOnlyThatOneCanBeRemoved() {
        try (TestCluster cluster = TestCluster.startStable(root, 3)) {
            long leader = cluster.awaitLeader();
            long follower = leader % 3 + 1;
            long down = follower % 3 + 1;
            cluster.stop(down);

            for (long via : List.of(leader, follower)) {
                assertEquals(UNHEALTHY, v3(cluster, via, new MemberChange.Remove(leader)));
                assertEquals(UNHEALTHY, v3(cluster, via, new MemberChange.Remove(follower)));
                assertEquals(UNHEALTHY, v3(cluster, via, ADD));
            }
            assertEquals(DONE, v3(cluster, follower, new MemberChange.Remove(down)));
            assertEquals(DONE, v3(cluster, follower, ADD));
            assertInstanceOf(Event.class, cluster.set(follower, "/k", "v"));
        }
    }

    @Test
    void v2RemovesNoRunningVoterThatTheQuorumNeeds() {
        try (TestCluster cluster = TestCluster.startStable(root, 3)) {
            long leader = cluster.awaitLeader();
            long follower = leader % 3 + 1;
            long down = follower % 3 + 1;
            cluster.stop(down);

            assertEquals(UNHEALTHY, cluster.change(leader, new MemberChange.Remove(leader)));
            assertEquals(UNHEALTHY, cluster.change(leader, new MemberChange.Remove(follower)));
            assertEquals(3, cluster.member(leader).members().size());
            assertInstanceOf(Event.class, cluster.set(follower, "/k", "v"));

            // Members that have never started block no removal, although the strict check counts them.
            assertEquals(DONE, cluster.change(leader, ADD));
            var second = new MemberInfo(10, "", List.of("http://127.0.0.1:2"), List.of());
            assertEquals(DONE, cluster.change(leader, new MemberChange.Add(second)));
            assertEquals(DONE, cluster.change(leader, new MemberChange.Remove(down)));
        }
    }

    @Test
    void aConnectedMemberThatDoesNotRespondIsNotCounted() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            cluster.isolate(3);
            cluster.awaitLeader();

            assertEquals(UNHEALTHY, v3(cluster, 1, new MemberChange.Remove(2)));
            assertEquals(DONE, v3(cluster, 1, new MemberChange.Remove(3)));
        }
    }

    @Test
    void theFlagSelectsTheCheckedApis() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            cluster.stopAll();
            cluster.reconfigCheck = ReconfigCheck.ALL;
            cluster.startMember(1);
            cluster.reconfigCheck = ReconfigCheck.NONE;
            cluster.startMember(2);
            cluster.awaitLeader();

            assertEquals(UNHEALTHY, cluster.change(1, new MemberChange.Remove(2)));
            assertEquals(UNHEALTHY, cluster.change(1, ADD));
            assertEquals(DONE, v3(cluster, 2, ADD));
        }
    }

    @Test
    void membersOfAnEarlierClusterVersionAreCountedByTheirConnections() {
        try (TestCluster cluster = TestCluster.startAtFirstVersion(root, 3, 1000)) {
            cluster.stop(3);
            cluster.awaitLeader();
            eventually("the link to close", () -> !cluster.member(1).isConnected(3));

            assertEquals(UNHEALTHY, v3(cluster, 1, new MemberChange.Remove(2)));
            assertEquals(DONE, v3(cluster, 1, new MemberChange.Remove(3)));
            assertEquals(DONE, v3(cluster, 1, new MemberChange.Remove(2)));
            assertEquals(LAST_VOTER, cluster.change(1, new MemberChange.Remove(1)));
        }
    }

    @Test
    void concurrentRemovalsKeepTheQuorum() {
        try (TestCluster cluster = TestCluster.startStable(root, 4)) {
            long leader = cluster.awaitLeader();
            eventually(
                    "the cluster version",
                    () -> cluster.member(leader).cluster().version() == ClusterRecord.LATEST_VERSION);
            List<Long> others =
                    cluster.ids().stream().filter(id -> id != leader).toList();
            cluster.stop(others.get(0));

            var first = cluster.member(leader).changeForV3(new MemberChange.Remove(others.get(1)));
            var second = cluster.member(leader).changeForV3(new MemberChange.Remove(others.get(2)));

            assertEquals(Set.of(DONE, UNHEALTHY), Set.of(verdict(first), verdict(second)));
            assertInstanceOf(Event.class, cluster.set(leader, "/k", "v"));
        }
    }

    private static MemberVerdict v3(TestCluster cluster, long via, MemberChange change) {
        return verdict(cluster.member(via).changeForV3(change));
    }

    private static MemberVerdict verdict(CompletableFuture<CommandOutcome> change) {
        CommandOutcome outcome = await(change);
        return assertInstanceOf(MembershipOutcome.class, outcome, outcome::toString)
                .verdict();
    }
}

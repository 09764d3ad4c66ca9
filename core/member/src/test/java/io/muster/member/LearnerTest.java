package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class LearnerTest {
    @TempDir
    Path root;

    // etcd's issues 19563 (a promotion lost at a restart), 21736 (promoted by an update) and 15096 (never started)
    @Test
    void learnerVotesOnlyAfterItsPromotionWhichSurvivesRestarts() {
        try (TestCluster cluster = TestCluster.startStable(root, 1, 10)) {
            long learner = cluster.addLearner(1);
            assertEquals(MemberVerdict.LEARNER_NOT_READY, cluster.change(1, new MemberChange.Promote(learner)));
            write(cluster, 40);
            start(cluster, learner);
            assertEquals(
                    MemberVerdict.DONE,
                    cluster.change(
                            1,
                            new MemberChange.Move(learner, cluster.info(learner).peerUrls())));
            write(cluster, 40);
            restart(cluster);

            // It holds up no new voter, although it is connected and has no vote.
            long voter = cluster.join(1);

            assertTrue(cluster.member(learner).isLearner());
            assertEquals(
                    Set.of(1L, voter), cluster.member(cluster.awaitLeader()).voters());
            assertFalse(await(cluster.member(cluster.awaitLeader()).handOver(learner)));

            long follower = cluster.awaitLeader() == 1 ? voter : 1;
            eventually(
                    "the promotion",
                    () -> cluster.change(follower, new MemberChange.Promote(learner)) == MemberVerdict.DONE);
            assertTrue(cluster.member(follower).voters().contains(learner));
            restart(cluster);

            assertEquals("39", cluster.get(learner, "/k", Consistency.LINEARIZABLE));
            assertFalse(cluster.member(learner).isLearner());
            cluster.makeLeader(learner);
        }
    }

    @Test
    void stoppedLearnerCostsNoQuorumAndIsNotPromotedButCanContinueAlone() {
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            long learner = cluster.addLearner(1);
            write(cluster, 1);
            start(cluster, learner);
            cluster.stop(learner);
            eventually("the disconnect", () -> !cluster.member(1).isConnected(learner));

            assertEquals(MemberVerdict.LEARNER_NOT_READY, cluster.change(1, new MemberChange.Promote(learner)));
            write(cluster, 2);

            cluster.stop(1);
            cluster.startAlone(learner);
            assertEquals(learner, cluster.awaitLeader());
            assertEquals("0", cluster.get(learner, "/k", Consistency.LINEARIZABLE));
            assertFalse(cluster.member(learner).isLearner());
            assertEquals(
                    List.of(learner),
                    cluster.member(learner).members().stream()
                            .map(MemberInfo::id)
                            .toList());
        }
    }

    private static void start(TestCluster cluster, long learner) {
        cluster.startMember(learner);
        assertTrue(cluster.member(learner).isLearner());
        eventually("the learner's name", () -> cluster.member(learner).members().stream()
                .anyMatch(member -> member.id() == learner && !member.name().isEmpty()));
    }

    private static void restart(TestCluster cluster) {
        List<Long> running = cluster.reachable();
        cluster.stopAll();
        running.forEach(cluster::startMember);
        cluster.awaitLeader();
    }

    private static void write(TestCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            assertInstanceOf(Event.class, cluster.set(1, "/k", Integer.toString(i)));
        }
    }
}

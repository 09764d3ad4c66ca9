package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members come and go while the group serves.
@Tag("integration")
class MembershipChangeTest {
    @TempDir
    Path root;

    /// Every founder is replaced, with snapshots in between, and nothing that was acknowledged is lost. At last all
    /// that
    /// is left is restarted, from snapshots that tell of other members than the founders.
    @Test
    void aGroupGrowsShrinksAndForgetsItsFounders() {
        try (TestCluster cluster = TestCluster.start(root, 3, 50)) {
            int written = write(cluster, 1, 0, 60);
            long fourth = cluster.join(1);
            written = write(cluster, fourth, written, 60);
            long fifth = cluster.join(fourth);
            for (long founder : cluster.ids()) {
                remove(cluster, fifth, founder);
                written = write(cluster, fifth, written, 20);
                if (founder == 1) {
                    cluster.join(fifth);
                }
            }
            assertEquals(Set.of(4L, 5L, 6L), voters(cluster, fifth));
            remove(cluster, fifth, 6);
            remove(cluster, fifth, fourth);
            written = write(cluster, fifth, written, 60);
            long seventh = cluster.join(fifth);
            cluster.join(seventh);
            written = write(cluster, seventh, written, 20);
            for (long id : cluster.reachable()) {
                cluster.stop(id);
                cluster.startMember(id);
            }
            cluster.awaitLeader();
            assertEquals(Set.of(5L, 7L, 8L), voters(cluster, cluster.awaitLeader()));
            for (long id : cluster.reachable()) {
                for (int i = 0; i < written; i++) {
                    assertEquals("v" + i, cluster.get(id, "/k" + i, Consistency.LINEARIZABLE));
                }
            }
        }
    }

    /// It costs the group nothing, other than in etcd, where it counts from the beginning.
    @Test
    void aMemberThatNeverComesDoesNotCount() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            cluster.awaitLeader();
            long absent = cluster.add(1);
            write(cluster, 1, 0, 5);
            assertEquals(2, cluster.member(1).members().size());
            assertEquals(Set.of(1L), voters(cluster, 1));
            assertEquals(MemberVerdict.DONE, cluster.change(1, new MemberChange.Remove(absent)));
            assertEquals(MemberVerdict.REMOVED, cluster.change(1, new MemberChange.Remove(absent)));
        }
    }

    /// It has a provisional vote, which neither the removal nor the guard of the last voter may rely on.
    @Test
    void twoVotersShrinkToOneBesideAMemberThatHasNotStarted() {
        // The removal is refused unless the vote is withdrawn within two election timeouts.
        try (TestCluster cluster = TestCluster.startStable(root, 2)) {
            long leader = cluster.awaitLeader();
            long other = 3 - leader;
            for (long id : cluster.ids()) {
                eventually(
                        "the latest version",
                        () -> cluster.member(id).cluster().version() == ClusterRecord.LATEST_VERSION);
            }
            long late = cluster.add(other);
            assertEquals(Set.of(1L, 2L, late), cluster.member(other).latestVoters());
            assertEquals(Set.of(1L, 2L), voters(cluster, other));

            remove(cluster, other, leader);
            write(cluster, other, 0, 2);
            assertEquals(MemberVerdict.LAST_VOTER, cluster.change(other, new MemberChange.Remove(other)));

            cluster.startMember(late);
            cluster.awaitVoter(late);
            cluster.stop(late);
            cluster.startMember(late);
            write(cluster, late, 2, 2);
        }
    }

    /// The engine takes no third learner.
    @Test
    void severalNewcomersAtOnceWaitTheirTurn() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            write(cluster, 1, 0, 10);
            List<Long> newcomers = List.of(cluster.add(1), cluster.add(1), cluster.add(1));
            newcomers.forEach(cluster::startMember);
            newcomers.forEach(cluster::awaitVoter);
            write(cluster, 4, 10, 5);
        }
    }

    /// The engine does not show the entries that change its group to the state machine, so that a read which waits for
    /// such an index would wait for the next write.
    @Test
    void aReadDoesNotWaitForWhatOnlyTheEngineApplies() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            write(cluster, 1, 0, 1);
            cluster.join(1);
            for (int i = 0; i < 3; i++) {
                assertEquals("v0", cluster.get(1, "/k0", Consistency.LINEARIZABLE));
            }
        }
    }

    /// The engine never tells a member that it was removed.
    @Test
    void aRemovedMemberLearnsItEvenIfItWasDown() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            long gone = cluster.awaitFollower();
            long other = cluster.awaitLeader();
            cluster.stop(gone);
            remove(cluster, other, gone);
            cluster.startMember(gone);
            eventually("the word", () -> cluster.member(gone).gone().isDone());
            write(cluster, other, 0, 2);
            cluster.stop(gone);
        }
    }

    /// It hands over, so that somebody is left who knows.
    @Test
    void aLeaderCanBeRemoved() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            long leader = cluster.awaitLeader();
            assertEquals(MemberVerdict.DONE, cluster.change(leader, new MemberChange.Remove(leader)));
            eventually("the word", () -> cluster.member(leader).gone().isDone());
            cluster.stop(leader);
            long other = cluster.awaitLeader();
            write(cluster, other, 0, 2);
            assertFalse(voters(cluster, other).contains(leader));
        }
    }

    @Test
    void theLastVoterCannotBeRemoved() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            assertEquals(MemberVerdict.LAST_VOTER, cluster.change(1, new MemberChange.Remove(1)));
            cluster.add(1);
            assertEquals(MemberVerdict.LAST_VOTER, cluster.change(1, new MemberChange.Remove(1)));
            write(cluster, 1, 0, 1);
        }
    }

    /// Who was away while all the others were replaced is found by the new ones, and answers them.
    @Test
    void aMemberFindsItsGroupThoughAllOthersAreNew() {
        try (TestCluster cluster = TestCluster.start(root, 3, 50)) {
            int written = write(cluster, 1, 0, 10);
            cluster.stop(3);
            // A change that is forwarded to a stopped leader is lost.
            cluster.awaitLeader();
            cluster.join(1);
            cluster.join(1);
            remove(cluster, 4, 1);
            remove(cluster, 4, 2);
            written = write(cluster, 4, written, 100);
            cluster.startMember(3);
            assertEquals("v" + (written - 1), cluster.get(3, "/k" + (written - 1), Consistency.LINEARIZABLE));
            assertEquals(Set.of(3L, 4L, 5L), voters(cluster, 3));
        }
    }

    @Test
    void addressesTravelThroughTheLogAndStay() {
        try (TestCluster cluster = TestCluster.startStable(root, 3, 5)) {
            long leader = cluster.awaitLeader();
            long moved = leader % 3 + 1;
            long third = moved % 3 + 1;
            // It keeps its URL, because a link to an unlisted one may be closed.
            List<String> urls = List.of(
                    "http://127.0.0.1:1", peerUrls(cluster, leader, moved).getFirst());
            assertEquals(MemberVerdict.DONE, cluster.change(leader, new MemberChange.Move(moved, urls)));
            // A member that catches up from a snapshot does not learn the outcome of its own change. Without the moved
            // member, every quorum includes the third one, so it cannot fall behind.
            cluster.isolate(moved);
            write(cluster, third, 0, 1);
            assertEquals(MemberVerdict.PEER_URL_TAKEN, cluster.change(third, new MemberChange.Move(leader, urls)));
            write(cluster, third, 1, 10);
            cluster.rejoin(moved);
            eventually("the last write", () -> cluster.get(moved, "/k10", Consistency.LOCAL)
                    .equals("v10"));
            for (long id : cluster.ids()) {
                eventually("the new address", () -> urls.equals(peerUrls(cluster, id, moved)));
                cluster.stop(id);
            }
            cluster.ids().forEach(cluster::startMember);
            for (long id : cluster.ids()) {
                assertEquals(urls, peerUrls(cluster, id, moved));
            }
        }
    }

    /// With what it has: the others are lost, and never come back.
    @Test
    void oneCanGoOnAlone() {
        try (TestCluster cluster = TestCluster.start(root, 3, 20)) {
            int written = write(cluster, 1, 0, 50);
            // The two others may have agreed on the last ones without it.
            eventually(
                    "all of it", () -> cluster.get(2, "/k49", Consistency.LOCAL).equals("v49"));
            cluster.ids().forEach(cluster::stop);
            cluster.startAlone(2);
            written = write(cluster, 2, written, 5);
            assertEquals(Set.of(2L), voters(cluster, 2));
            assertEquals(1, cluster.member(2).members().size());
            assertEquals("v49", cluster.get(2, "/k49", Consistency.LINEARIZABLE));
            // The others come back after all. Together they would be the old cluster.
            cluster.startMember(1);
            cluster.startMember(3);
            eventually("the word", () -> cluster.member(1).gone().isDone());
            eventually("the word", () -> cluster.member(3).gone().isDone());
            cluster.stop(1);
            cluster.stop(3);
            cluster.stop(2);
            cluster.startMember(2);
            assertEquals("v" + (written - 1), cluster.get(2, "/k" + (written - 1), Consistency.LINEARIZABLE));
            cluster.join(2);
        }
    }

    @Test
    void aLearnerGoesOnAfterARestart() {
        try (TestCluster cluster = TestCluster.start(root, 2, 20)) {
            int written = write(cluster, 1, 0, 30);
            long third = cluster.join(1);
            cluster.stop(third);
            written = write(cluster, 1, written, 30);
            cluster.startMember(third);
            cluster.stop(2);
            // two of three: the newcomer's acknowledgement is needed
            write(cluster, third, written, 5);
        }
    }

    private static int write(TestCluster cluster, long via, int from, int count) {
        for (int i = from; i < from + count; i++) {
            Outcome outcome = cluster.set(via, "/k" + i, "v" + i);
            if (outcome instanceof Failure failure && failure.cause().equals("etcdserver: request timed out")) {
                // Who catches up by a snapshot, of which there are many here, is not told what became of its writes.
                outcome = cluster.set(via, "/k" + i, "v" + i);
            }
            assertInstanceOf(Event.class, outcome, String.valueOf(outcome));
        }
        return from + count;
    }

    private static void remove(TestCluster cluster, long via, long id) {
        assertEquals(MemberVerdict.DONE, cluster.change(via, new MemberChange.Remove(id)));
        assertFalse(voters(cluster, via).contains(id));
        if (cluster.reachable().contains(id)) {
            eventually("the word", () -> cluster.member(id).gone().isDone());
            cluster.stop(id);
        }
        assertTrue(cluster.member(via).members().stream().noneMatch(member -> member.id() == id));
    }

    private static Set<Long> voters(TestCluster cluster, long asked) {
        return cluster.member(asked).voters().stream().collect(Collectors.toUnmodifiableSet());
    }

    private static List<String> peerUrls(TestCluster cluster, long asked, long id) {
        return cluster.member(asked).members().stream()
                .filter(member -> member.id() == id)
                .map(MemberInfo::peerUrls)
                .findFirst()
                .orElseThrow();
    }
}

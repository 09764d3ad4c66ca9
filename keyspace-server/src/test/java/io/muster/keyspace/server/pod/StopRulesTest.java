package io.muster.keyspace.server.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.quorum.VotingMember;
import io.muster.keyspace.quorum.Weakness.Kind;
import io.muster.keyspace.server.pod.StopRules.Kubernetes;
import io.muster.keyspace.server.pod.StopRules.Turn;
import io.muster.keyspace.server.pod.StopRules.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StopRulesTest {
    private static final int DAY = 86_400;
    private static final Verdict STOP = new Verdict.Stop();
    private static final Verdict TAKE_TURN = new Verdict.TakeTurn();
    private static final Verdict NEEDED = new Verdict.Stay("the quorum needs member db-2, because member db-0 is down");
    private static final Verdict REMOVING = new Verdict.Stay("a scale-down is removing members");

    private final StopRules rules = new StopRules(2, 3);

    @Test
    void aNeededVoterStaysUntilTheOtherHasCaughtUp() {
        assertEquals(NEEDED, at(0, running(3), voters(3, "db-0")));
        assertEquals(NEEDED, at(DAY, running(3), voters(3, "db-0")));
        assertEquals(
                new Verdict.Stay("the quorum needs member db-2, because member db-0 lags"),
                at(DAY + 1, running(3), voters(3).with(List.of(pod(0).weakness(Kind.BUSY, "lags")))));
        assertEquals(TAKE_TURN, at(DAY + 2, running(3), voters(3)));
    }

    @Test
    void onlyAnUpgradeWaitsForAVoterThatTheQuorumCanSpare() {
        assertEquals(TAKE_TURN, at(0, running(5), voters(5, "db-0")));
        var upgrade = new Kubernetes.Running(5, false, true, Optional.empty());
        assertEquals(
                new Verdict.Stay("an upgrade must not stop a second voter while member db-0 is down"),
                at(1, upgrade, voters(5, "db-0")));
        assertEquals(TAKE_TURN, at(2, upgrade, voters(5)));
    }

    @Test
    void aPodWaitsForTheTurnOfAnotherUntilThatHasStoppedOrTheTurnExpires() {
        Verdict waits = new Verdict.Stay("db-0 stops first");
        assertEquals(waits, at(0, withTurn(3, "a"), voters(3)));
        assertEquals(NEEDED, at(1, withTurn(3, "a"), voters(3, "db-0")));
        assertEquals(TAKE_TURN, at(2, withTurn(5, "a"), voters(5, "db-0")));
        assertEquals(TAKE_TURN, at(30, withTurn(3, "a"), voters(3)));
        assertEquals(waits, at(31, withTurn(3, "b"), voters(3)));
    }

    @Test
    void nobodyWaitsForAQuorumThatNoStopCanKeep() {
        assertEquals(STOP, at(0, new Kubernetes.FullStop(), voters(3, "db-0")));
        assertEquals(STOP, at(0, running(1), voters(1)));
        assertEquals(STOP, at(0, running(2), voters(2)));
        assertEquals(
                TAKE_TURN,
                at(0, running(3), new Voters(List.of(pod(0), pod(1), pod(3)), List.of(pod(0).down(false)), 3)));
        assertEquals(
                new Verdict.Stay("the quorum needs member db-2, because the cluster has only 2 of its 3 voters"),
                at(0, running(3), twoOfThree()));
    }

    @Test
    void silentVotersAreALostQuorumOnlyWithoutALeader() {
        Voters silent = voters(3)
                .with(List.of(pod(0).weakness(Kind.SILENT, "is silent"), pod(1).weakness(Kind.SILENT, "is silent")));
        assertEquals(Verdict.Stay.class, at(DAY, running(3), silent).getClass());
        assertEquals(STOP, at(2 * DAY, running(3), silent.with(List.of(pod(2).weakness(Kind.NO_LEADER, "is alone")))));
    }

    @Test
    void aQuorumThatWasLostBeforeTheSignalHoldsNoPod() {
        assertEquals(
                Verdict.Stay.class,
                at(14, running(3), voters(3, "db-0", "db-1")).getClass());
        assertEquals(STOP, at(15, running(3), voters(3, "db-0", "db-1")));
    }

    @Test
    void aQuorumWithoutSpaceHoldsNoPodThatMayBringMore() {
        Voters full = voters(3)
                .with(List.of(
                        pod(0).weakness(Kind.NO_SPACE, "is full"),
                        pod(1).weakness(Kind.NO_SPACE, "is full"),
                        pod(2).weakness(Kind.NO_SPACE, "refuses")));

        assertEquals(Verdict.Stay.class, at(14, running(3), full).getClass());
        assertEquals(STOP, at(15, running(3), full));
    }

    @Test
    void refusingVotersAreNoLostQuorumBesideAVoterThatAcceptsWrites() {
        Voters cutApart = voters(3)
                .with(List.of(pod(0).weakness(Kind.NO_SPACE, "is full"), pod(1).weakness(Kind.NO_SPACE, "refuses")));

        assertEquals(Verdict.Stay.class, at(DAY, running(3), cutApart).getClass());
    }

    @Test
    void aPodThatStaysOutlastsTheRestartOfAnother() {
        assertEquals(NEEDED, at(DAY, running(3), voters(3, "db-0")));
        assertEquals(
                Verdict.Stay.class,
                at(DAY + 299, running(3), voters(3, "db-0", "db-1")).getClass());
        assertEquals(STOP, at(DAY + 300, running(3), voters(3, "db-0", "db-1")));
    }

    @Test
    void aScaleDownKeepsTheVotesAndLetsTheRemovedLearnOfIt() {
        Verdict waits = new Verdict.Stay("a scale-down is removing members");
        assertEquals(waits, at(0, new Kubernetes.Running(1, true, false, Optional.empty()), voters(3)));
        assertEquals(waits, at(2, running(1), voters(1)));
        assertEquals(STOP, at(3, running(1), voters(1)));
    }

    @Test
    void aScaleDownThatIsStuckKeepsOnlyNeededVoters() {
        var shrinking = new Kubernetes.Running(1, true, false, Optional.empty());
        assertEquals(NEEDED, at(200, shrinking, voters(3, "db-0")));
        // The removals can begin only now, and one of them may make this vote necessary.
        assertEquals(REMOVING, at(201, shrinking, voters(3)));
        assertEquals(REMOVING, at(299, shrinking, voters(3)));
        assertEquals(TAKE_TURN, at(302, shrinking, voters(3)));
    }

    @Test
    void aSurplusPodNeverLeavesTheLastPodWithoutAQuorum() {
        var second = new StopRules(1, 2);
        var shrinking = new Kubernetes.Running(1, true, false, Optional.empty());
        assertEquals(REMOVING, second.next(Duration.ofSeconds(200), shrinking, voters(2)));
        assertEquals(REMOVING, second.next(Duration.ofSeconds(DAY), shrinking, voters(2)));
        assertEquals(REMOVING, second.next(Duration.ofSeconds(2 * DAY), new Kubernetes.Unavailable(), voters(2)));
        assertEquals(STOP, second.next(Duration.ofSeconds(2 * DAY + 300), shrinking, voters(2, "db-0")));
    }

    @Test
    void anUninstallationEndsTheWaitButABriefRefusalDoesNot() {
        assertEquals(NEEDED, at(100, running(3), voters(3, "db-0")));
        assertEquals(
                Verdict.Stay.class,
                at(129, new Kubernetes.Refused(), voters(3, "db-0")).getClass());
        assertEquals(STOP, at(130, new Kubernetes.Refused(), voters(3, "db-0")));
    }

    @Test
    void withoutTheApiPodsGoOneAfterTheOtherUnlessTheyAreNeeded() {
        var down = new Kubernetes.Unavailable();
        assertEquals(STOP, new StopRules(1, 2).next(Duration.ofSeconds(45), down, voters(3)));
        assertEquals(new Verdict.Stay("the Kubernetes API does not respond"), at(59, down, voters(3)));
        assertEquals(NEEDED, at(DAY, down, voters(3, "db-0")));
        // Another pod that has stayed sees the voter return at the same moment.
        assertEquals(new Verdict.Stay("the Kubernetes API does not respond"), at(DAY + 59, down, voters(3)));
        assertEquals(STOP, at(DAY + 60, down, voters(3)));
    }

    @Test
    void anUpgradeStillWaitsOnceTheApiIsLost() {
        Verdict waits = at(0, new Kubernetes.Running(5, false, true, Optional.empty()), voters(5, "db-0"));
        assertEquals(waits, at(DAY, new Kubernetes.Unavailable(), voters(5, "db-0")));
    }

    @Test
    void aPodStillWaitsForAReplacementOnceTheApiIsLost() {
        Verdict waits = at(0, running(3), twoOfThree());
        assertEquals(waits, at(DAY, new Kubernetes.Unavailable(), twoOfThree()));
    }

    @Test
    void aTurnThatCannotBeRecordedHoldsNoPodThatTheQuorumCanSpare() {
        assertEquals(TAKE_TURN, at(0, running(3), voters(3)));
        assertEquals(NEEDED, at(50, running(3), voters(3, "db-0")));
        assertEquals(TAKE_TURN, at(100, running(3), voters(3)));
        assertEquals(TAKE_TURN, at(159, running(3), voters(3)));
        assertEquals(STOP, at(160, running(3), voters(3)));
    }

    private Verdict at(int seconds, Kubernetes kubernetes, Voters voters) {
        return rules.next(Duration.ofSeconds(seconds), kubernetes, voters);
    }

    private static Kubernetes running(int replicas) {
        return new Kubernetes.Running(replicas, false, false, Optional.empty());
    }

    private static Kubernetes withTurn(int replicas, String id) {
        return new Kubernetes.Running(replicas, false, false, Optional.of(new Turn("db-0", id)));
    }

    private static Voters voters(int count, String... silent) {
        List<VotingMember> pods =
                IntStream.range(0, count).mapToObj(StopRulesTest::pod).toList();
        return new Voters(
                pods,
                pods.stream()
                        .filter(pod -> List.of(silent).contains(pod.name()))
                        .map(pod -> pod.down(false))
                        .toList(),
                count);
    }

    private static Voters twoOfThree() {
        return new Voters(List.of(pod(0), pod(2)), List.of(), 3);
    }

    private static VotingMember pod(int ordinal) {
        return new VotingMember(ordinal + 1, "db-" + ordinal, true);
    }
}

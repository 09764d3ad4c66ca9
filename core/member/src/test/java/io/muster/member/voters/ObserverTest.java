package io.muster.member.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.quorum.TestVoters;
import io.muster.keyspace.quorum.Weakness;
import io.muster.member.peer.CallingPeer;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Standing;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The cluster commits 10,000 entries a second. Member 1 observes, and member 3 has the faults.
class ObserverTest {
    private static final List<Long> ALL = List.of(1L, 2L, 3L);

    private final Timeline timeline = new Timeline();
    private final SimulatedProcess process = new SimulatedProcess(timeline, new SplittableRandom(1), () -> {});
    private long lagMillis;
    private long stalledUntilMillis;
    private boolean responds = true;
    private List<Weakness> stops = List.of();
    private Set<Long> unaskable = Set.of();
    private boolean inDoubt;
    private int rounds;

    @Test
    void aFitClusterIsAskedOnce() {
        assertEquals("", weaknesses());
        assertEquals(1, rounds);
    }

    @Test
    void aMemberThatKeepsPaceHasTheLogHoweverManyEntriesItLacks() {
        lagMillis = 2_500;
        assertEquals("", weaknesses());

        lagMillis = 4_000;
        assertEquals("member m3 lags behind the log", weaknesses());
    }

    @Test
    void aStallCountsOnlyIfItLasts() {
        stalledUntilMillis = millis() + 2_000;
        assertEquals("", weaknesses());

        stalledUntilMillis = millis() + 10_000;
        assertEquals("member m3 has been unable to write its log for a second", weaknesses());
        assertTrue(rounds < 20, "rounds: " + rounds);
    }

    @Test
    void aConnectionIsEvidenceOnlyForAMemberThatCannotBeAsked() {
        responds = false;
        assertEquals("member m3 does not respond", weaknesses());

        unaskable = Set.of(3L);
        assertEquals("", weaknesses());
    }

    @Test
    void anObserverAtOneEndOfAMissingLinkNamesIt() {
        var cutOff = new Standing(2, true, false, false, false, ALL, List.of(2L), List.of());
        var leader = new Standing(2, true, false, false, false, ALL, List.of(1L, 3L), List.of());
        var unreached = new Observed(observed(3, null).info(), false, CallingPeer.UNKNOWN, null, 0, 0);
        List<Observed> members = List.of(observed(1, figures(0, cutOff)), observed(2, figures(0, leader)), unreached);

        assertEquals(
                "member m3 cannot be asked: member m1 has no connection to member m3",
                new Observation(members, Set.copyOf(ALL), Set.copyOf(ALL), Set.of(), 3, 0)
                        .judge()
                        .weaknesses()
                        .getFirst()
                        .text());
    }

    @Test
    void aMemberWhoseDataIsInDoubtIsNotFit() {
        inDoubt = true;
        assertEquals("member m3 may have the wrong data", weaknesses());
    }

    @Test
    void aStopCountsUnlessOnlyALaggingMemberReportsIt() {
        stops = List.of(TestVoters.weak(2, Weakness.Kind.STOPPING));
        assertEquals("member m2 is STOPPING", weaknesses());

        lagMillis = 60_000;
        assertEquals("member m3 lags behind the log", weaknesses());
    }

    private String weaknesses() {
        CompletableFuture<Observation> result = new Observer(this::round, process, Observer.TIMEOUT).observe();
        while (!result.isDone()) {
            assertTrue(timeline.runNext(Long.MAX_VALUE));
        }
        return result.join().judge().weaknesses().stream().map(Weakness::text).collect(Collectors.joining("; "));
    }

    private CompletableFuture<Observation> round() {
        rounds++;
        var sound = new Standing(1, true, false, false, false, ALL, ALL, List.of());
        var third = new Standing(1, true, millis() < stalledUntilMillis, false, inDoubt, ALL, ALL, stops);
        List<Observed> members = List.of(
                observed(1, figures(0, sound)),
                observed(2, figures(0, sound)),
                observed(3, responds ? figures(lagMillis, third) : null));
        return CompletableFuture.completedFuture(
                new Observation(members, Set.copyOf(ALL), Set.copyOf(ALL), unaskable, 3, 0));
    }

    private MemberFigures figures(long behindMillis, Standing standing) {
        return new MemberFigures("1", 1_000_000 + 10 * (millis() - behindMillis), 0, 0, "", null, false, standing, 0);
    }

    private static Observed observed(long id, @Nullable MemberFigures figures) {
        var info = new MemberInfo(id, "m" + id, List.of("http://m" + id + ":2380"), List.of());
        return new Observed(info, true, CallingPeer.UNKNOWN, figures, 0, 0);
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(timeline.nanos());
    }
}

package io.muster.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration HOUR = Duration.ofHours(1);

    private Instant time = NOON;
    private long nanos = -3;
    private final LogClock clock = new LogClock(() -> time, () -> nanos);

    @Test
    void clocksThatAgreeAreOne() {
        pass(HOUR);
        clock.moved(time);
        pass(Duration.ofMillis(500));
        clock.moved(time.plusMillis(800));
        assertFalse(clock.differs());
        assertEquals(time, clock.stamp(() -> false));
        assertEquals(time, clock.now());
    }

    @Test
    void aClockThatIsPutBackLeavesTheLogAhead() {
        time = time.minus(HOUR);
        pass(Duration.ofSeconds(5));
        assertEquals(NOON.plusSeconds(5), about(clock.stamp(() -> false)));
        assertTrue(clock.differs());
        assertEquals(NOON.plusSeconds(5), about(clock.now()));
    }

    /// One that goes by the clock before would put it forward again.
    @Test
    void aStampBehindAnEntryThatSetsTheClockIsTheEarlierOfTheTwo() {
        clock.moved(NOON.plus(HOUR));
        assertEquals(NOON, clock.stamp(() -> true));
        clock.set(NOON.minus(HOUR));
        time = time.plus(HOUR);
        assertEquals(NOON, clock.stamp(() -> true));
    }

    /// A member that follows one whose clock is ahead takes the lead after a month in which theirs ran apart.
    @Test
    void aStampIsNotAheadOfTheLogBecauseClocksDrift() {
        Instant leaders = NOON.plus(HOUR);
        for (int hour = 0; hour < 24 * 30; hour++) {
            clock.moved(leaders);
            pass(HOUR);
            leaders = leaders.plus(HOUR).minus(HOUR.dividedBy(10_000));
        }
        Duration ahead = Duration.between(leaders, clock.stamp(() -> false));
        assertTrue(ahead.isNegative() && ahead.compareTo(Duration.ofSeconds(-2)) > 0, () -> "ahead by " + ahead);
    }

    @Test
    void aClockThatIsPutForwardStampsOnAsBefore() {
        time = time.plus(HOUR);
        pass(Duration.ofSeconds(5));
        assertEquals(NOON.plusSeconds(5), about(clock.stamp(() -> false)));
        assertTrue(clock.differs());
        assertEquals(NOON.plusSeconds(5), about(clock.now()));
    }

    @Test
    void aClockThatJumpsThereAndBackAgreesAgain() {
        time = time.plus(HOUR);
        assertTrue(clock.differs());
        time = time.minus(HOUR);
        assertFalse(clock.differs());
    }

    @Test
    void stampsFromAheadShowThatTheLogIsAhead() {
        clock.moved(NOON.plus(HOUR));
        assertTrue(clock.differs());
        pass(Duration.ofSeconds(7));
        assertEquals(NOON.plus(HOUR).plusSeconds(7), clock.now());
    }

    /// Whichever is noticed first.
    @Test
    void aClockThatIsPutBackCountsOnce() {
        time = time.minus(HOUR);
        clock.moved(NOON);
        assertTrue(clock.differs());
        assertEquals(NOON, clock.now());
    }

    @Test
    void stampsThatComeLateShowNothing() {
        clock.moved(NOON.minus(HOUR));
        assertFalse(clock.differs());
    }

    @Test
    void onceTheLogIsSetTheClocksAgree() {
        time = time.minus(HOUR);
        assertTrue(clock.differs());
        clock.set(time);
        assertFalse(clock.differs());

        time = time.plus(HOUR);
        assertTrue(clock.differs());
        clock.set(time);
        assertFalse(clock.differs());
    }

    /// If it went unnoticed, all that was written before would expire an hour early.
    @Test
    void aClockThatIsPutForwardWhileTheLogIsBeingSetLeavesTheLogBehind() {
        clock.moved(NOON.plus(HOUR));
        Instant asked = clock.correct();
        pass(Duration.ofSeconds(2));
        time = time.plus(HOUR);
        assertEquals(NOON.plusSeconds(2), clock.stamp(() -> true));
        pass(Duration.ofSeconds(3));
        clock.set(asked);
        clock.corrected();

        assertTrue(clock.differs());
        assertEquals(NOON.plusSeconds(5), about(clock.stamp(() -> false)));
    }

    /// To the store, what ends before 2000 never does.
    @Test
    void aClockWithoutABatteryBeginsInTheYear2000() {
        time = Instant.EPOCH.plusSeconds(9);
        var young = new LogClock(() -> time, () -> nanos);
        assertEquals(Instant.parse("2000-01-01T00:00:09Z"), young.stamp(() -> false));
        time = NOON;
        assertTrue(young.differs());
        assertEquals(Instant.parse("2000-01-01T00:00:09Z"), young.stamp(() -> false));
    }

    private static Instant about(Instant time) {
        return time.plusMillis(500).truncatedTo(ChronoUnit.SECONDS);
    }

    private void pass(Duration by) {
        time = time.plus(by);
        nanos += by.toNanos();
    }
}

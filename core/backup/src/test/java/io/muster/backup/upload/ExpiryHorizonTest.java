package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.NamedLog;
import io.muster.backup.store.MemoryStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A week of retention, and a snapshot with a later write on each of the days 0 to 9.
class ExpiryHorizonTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration YEAR = Duration.ofDays(365);

    private final NamedLog log = new NamedLog(new MemoryStore(), 1);
    private final ExpiryHorizon horizon = new ExpiryHorizon(log.timeline, Duration.ofDays(7));
    private final List<Full> snapshots = new ArrayList<>();

    @Test
    void aDayOfHistoryGoesAfterItHasLookedExpiredForAnHour() throws IOException {
        fill(-1, Duration.ZERO);

        assertEquals(
                List.of(0, 0, 1, 2, 2), List.of(base(9, 0), base(9, 59), base(9, 60), base(9, 120), base(9, 9_000)));
    }

    @Test
    void aClockThatIsAheadForMinutesDeletesNothingAndLeavesNoCredit() throws IOException {
        fill(-1, Duration.ZERO);

        assertEquals(List.of(0, 0, 0, 0), List.of(base(400, 0), base(400, 30), base(7, 35), base(400, 9_000)));
    }

    @Test
    void anEarlyDateDeletesNothingBeforeIt() throws IOException {
        fill(1, YEAR.negated());
        var _ = base(7, 0);

        assertEquals(0, base(7, 9_000));
    }

    @Test
    void aDateInTheFutureStopsNothing() throws IOException {
        fill(1, YEAR);
        var _ = base(9, 0);

        assertEquals(2, base(9, 9_000));
    }

    private void fill(int wrongDay, Duration error) throws IOException {
        for (int day = 0; day < 10; day++) {
            Instant time = START.plus(Duration.ofDays(day));
            snapshots.add(log.snapshot(day == wrongDay ? time.plus(error) : time));
            var _ = log.write(time.plus(Duration.ofHours(20)));
        }
    }

    /// The day of the base at noon of a day, after some minutes on the monotonic clock; -1 for none.
    private int base(int day, int minutes) throws IOException {
        return horizon.base(
                        snapshots,
                        START.plus(Duration.ofDays(day).plusHours(12)),
                        Duration.ofMinutes(minutes).toNanos())
                .map(snapshots::indexOf)
                .orElse(-1);
    }
}

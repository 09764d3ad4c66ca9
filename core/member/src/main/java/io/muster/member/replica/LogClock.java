package io.muster.member.replica;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The comparison of this machine's clock with the log's clock. The log's clock follows the time stamps of
/// the leaders and never goes back by itself. If a leader's clock were an hour ahead for a single write, no
/// key would expire for an hour.
///
/// Changes of this machine's clock are detected with a monotonic clock. Changes of another leader's clock
/// show in the time stamps. A log's clock that is behind shows in neither, because an old stamp may simply
/// have arrived late. May be used from any thread.
public final class LogClock {
    /// Clocks with a smaller difference than this count as equal.
    static final Duration TOLERANCE = Duration.ofSeconds(1);

    // The store treats keys that expire before this moment as permanent, as etcd does.
    private static final Instant FIRST = Instant.parse("2000-01-01T00:00:00Z");

    // The known lead of the log's clock shrinks by one part in this many. That is more than clocks drift
    // apart.
    private static final long DRIFT = 5_000;

    // Two readings that are further apart do not date a third reading between them.
    private static final long ONE_MOMENT_NANOS = 100_000_000;

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private volatile Duration logAhead = Duration.ZERO;
    private Instant lastTime;
    private long lastNanos;
    private @Nullable Correction correction;

    /// The time that the log's clock is about to be set to.
    private record Correction(Instant time, long nanos) {
        Instant after(long now) {
            return time.plusNanos(now - nanos);
        }
    }

    /// @param nanoTime a monotonic clock in nanoseconds
    public LogClock(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.lastTime = own();
        this.lastNanos = nanoTime.getAsLong();
    }

    /// The time by this machine's clock. A machine without a clock battery boots in 1970, which counts as
    /// 2000.
    Instant own() {
        Instant time = clock.instant();
        return time.isBefore(FIRST) ? time.plus(Duration.between(Instant.EPOCH, FIRST)) : time;
    }

    /// The time by the log's clock, to compute how long a key has left.
    public Instant now() {
        return own().plus(logAhead);
    }

    /// The time stamp for an entry that this member adds to the log as leader: the time by the log's clock.
    /// If an entry is about to set that clock back, the stamp is the time after it, which is earlier. A stamp
    /// behind the log's clock does no harm.
    ///
    /// @param beingSet whether an entry that is not applied yet sets the log's clock
    public synchronized Instant stamp(BooleanSupplier beingSet) {
        Instant time = look();
        Instant byLog = time.plus(logAhead);
        if (!(logAhead.isPositive() || correction != null) || !beingSet.getAsBoolean()) {
            return byLog;
        }
        Instant earlier = logAhead.isPositive() ? time : byLog;
        Instant corrected = correction == null ? earlier : correction.after(lastNanos);
        return corrected.isBefore(earlier) ? corrected : earlier;
    }

    /// This machine's time, for an entry that sets the log's clock to it. Call [#corrected()] when that is
    /// over: until then this machine's clock may change too.
    public synchronized Instant correct() {
        Instant time = look();
        correction = new Correction(time, lastNanos);
        return time;
    }

    public synchronized void corrected() {
        correction = null;
    }

    /// Whether the log's clock should be set to this machine's time.
    public synchronized boolean differs() {
        look();
        return !logAhead.isZero();
    }

    /// Takes note of the stamp of an applied entry. A stamp behind the log's clock carries no information.
    public synchronized void moved(Instant stamp) {
        Duration ahead = Duration.between(look(), stamp);
        if (ahead.minus(TOLERANCE).compareTo(logAhead) > 0) {
            logAhead = ahead.compareTo(TOLERANCE) > 0 ? ahead : Duration.ZERO;
        }
    }

    /// Takes note that an entry or a snapshot has set the log's clock.
    public synchronized void set(Instant time) {
        Instant own = look();
        if (correction != null && correction.time().equals(time)) {
            Duration ahead = Duration.between(own, correction.after(lastNanos));
            logAhead = counts(ahead) ? ahead : Duration.ZERO;
        } else {
            Duration ahead = Duration.between(own, time);
            logAhead = ahead.compareTo(TOLERANCE) > 0 ? ahead : Duration.ZERO;
        }
    }

    // Detects changes of this machine's clock, and returns its time.
    private Instant look() {
        Instant time;
        long nanos;
        long before;
        do {
            before = nanoTime.getAsLong();
            time = own();
            nanos = nanoTime.getAsLong();
        } while (nanos - before > ONE_MOMENT_NANOS);
        long passed = nanos - lastNanos;
        Duration set = Duration.between(lastTime, time).minusNanos(passed);
        lastTime = time;
        lastNanos = nanos;
        if (counts(set)) {
            logAhead = logAhead.minus(set);
        }
        Duration ahead = logAhead.minusNanos(passed / DRIFT);
        logAhead = counts(ahead) ? ahead : Duration.ZERO;
        return time;
    }

    // This runs for each write, and Duration.abs computes with BigDecimal.
    private static boolean counts(Duration difference) {
        return difference.compareTo(TOLERANCE) > 0 || difference.plus(TOLERANCE).isNegative();
    }
}

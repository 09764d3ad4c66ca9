package io.muster.common.admission;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A limit on something that requests share, such as watches or bytes of memory. A request beyond it is rejected at
/// once; [RequestMemory] lets requests wait instead. Thread-safe.
public class Budget {

    private final String limit;
    private final long most;
    private final MemoryPool.@Nullable Draw draw;
    private final Counts counts;

    // What the connection holds, if this is one of its [ConnectionShares].
    private final @Nullable AtomicLong heldByConnection;

    /// What a budget and its shares have in common.
    private static final class Counts {
        final AtomicLong used = new AtomicLong();
        final AtomicLong refused = new AtomicLong();

        // The cause of the last failure to take units.
        volatile boolean poolWasFull;
        volatile boolean shareWasFull;
    }

    /// @param limit how a rejection names the limit, such as `--max-watches=100`
    public Budget(String limit, long most) {
        this(limit, most, null);
    }

    /// @param draw where its units count too; null for nowhere
    public Budget(String limit, long most, MemoryPool.@Nullable Draw draw) {
        this(limit, most, draw, new Counts(), null);
    }

    private Budget(
            String limit,
            long most,
            MemoryPool.@Nullable Draw draw,
            Counts counts,
            @Nullable AtomicLong heldByConnection) {
        this.draw = draw;
        this.limit = limit;
        this.most = most;
        this.counts = counts;
        this.heldByConnection = heldByConnection;
    }

    /// Takes one unit; false if the limit is reached. Call [#leave] to release it.
    public final boolean enter() {
        return enter(1);
    }

    /// Takes several units, or none.
    public final boolean enter(long units) {
        return enter(units, 0);
    }

    /// Takes several units if at least `spare` remain for others.
    public final boolean enter(long units, long spare) {
        return enter(units, spare, 0);
    }

    /// Like [#enter], for callers that wait: a failure does not count as a rejection.
    public final boolean tryEnter(long units) {
        return take(units, 0, keptForOthers(0));
    }

    /// Takes units even beyond the limit, for what exists already.
    public final void force(long units) {
        counts.used.addAndGet(units);
        countForConnection(units);
        if (draw != null) {
            draw.from().force(units * draw.unitBytes());
        }
    }

    public final void leave() {
        leave(1);
    }

    public final void leave(long units) {
        force(-units);
    }

    /// An empty share of this budget, for a request that learns its size as it goes.
    public final Reservation reserve() {
        return new Reservation(this);
    }

    /// Whether no unit is left.
    public final boolean isReached() {
        return used() >= most;
    }

    public final long most() {
        return most;
    }

    public final long used() {
        return counts.used.get();
    }

    /// The number of rejections so far.
    public final long refused() {
        return counts.refused.get();
    }

    /// The message of a rejection.
    public final String refusal() {
        if (counts.poolWasFull && draw != null) {
            return draw.from().refusal();
        }
        String kept = counts.shareWasFull ? ", apart from the room that it keeps for other connections" : "";
        return "this server has reached " + limit + kept + "; try again later or use another server";
    }

    /// The message for a request that needs more than the whole budget.
    public final String excess(long units) {
        return "the request needs " + units + " bytes of memory, more than " + limit
                + "; a retry cannot help: make the request smaller, or raise that limit or the heap (-Xmx)";
    }

    final void countRefusal() {
        counts.refused.incrementAndGet();
    }

    final Budget newShare() {
        return new Budget(limit, most, draw, counts, new AtomicLong());
    }

    /// @param own what the same request holds already
    final boolean enter(long units, long spare, long own) {
        if (take(units, spare, keptForOthers(own))) {
            return true;
        }
        countRefusal();
        return false;
    }

    /// What a request must leave free for other connections. Its own units do not count, so a request that is alone
    /// on its connection can be as large as over HTTP/1.1.
    final long keptForOthers(long own) {
        return heldByConnection == null ? 0 : Math.ceilDiv(Math.max(0, heldByConnection.get() - own), 3);
    }

    private void countForConnection(long units) {
        if (heldByConnection != null) {
            heldByConnection.addAndGet(units);
        }
    }

    private boolean take(long units, long spare, long forOthers) {
        long free = most - spare - counts.used.addAndGet(units);
        boolean fits = free >= forOthers;
        if (fits && (draw == null || takeFromPool(draw, units, spare, forOthers))) {
            countForConnection(units);
            return true;
        }
        counts.poolWasFull = fits;
        counts.shareWasFull = free >= 0;
        counts.used.addAndGet(-units);
        return false;
    }

    private static boolean takeFromPool(MemoryPool.Draw draw, long units, long spare, long forOthers) {
        long bytes = draw.unitBytes();
        return draw.from().take(units * bytes, spare * bytes + draw.spare(), forOthers * bytes);
    }
}

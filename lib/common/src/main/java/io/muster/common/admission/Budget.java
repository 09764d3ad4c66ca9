package io.muster.common.admission;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A limit on something that requests share, such as watches or bytes of memory. A request beyond it is rejected at
/// once; [RequestMemory] lets requests wait instead. Thread-safe.
public class Budget {

    private final String limit;
    private final long most;
    private final MemoryPool.@Nullable Draw draw;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private volatile boolean poolWasFull;

    /// @param limit how a rejection names the limit, such as `--max-watches=100`
    public Budget(String limit, long most) {
        this(limit, most, null);
    }

    /// @param draw where its units count too; null for nowhere
    public Budget(String limit, long most, MemoryPool.@Nullable Draw draw) {
        this.draw = draw;
        this.limit = limit;
        this.most = most;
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
        if (take(units, spare)) {
            return true;
        }
        countRefusal();
        return false;
    }

    /// Like [#enter], for callers that wait: a failure does not count as a rejection.
    public final boolean tryEnter(long units) {
        return take(units, 0);
    }

    /// Takes units even beyond the limit, for what exists already.
    public final void force(long units) {
        used.addAndGet(units);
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
        return used.get() >= most;
    }

    public final long most() {
        return most;
    }

    public final long used() {
        return used.get();
    }

    /// The number of rejections so far.
    public final long refused() {
        return refused.get();
    }

    /// The message of a rejection.
    public final String refusal() {
        if (poolWasFull && draw != null) {
            return draw.from().refusal();
        }
        return "this server has reached " + limit + "; try again later or use another server";
    }

    /// The message for a request that needs more than the whole budget.
    public final String excess(long units) {
        return "the request needs " + units + " bytes of memory, more than " + limit
                + "; a retry cannot help: make the request smaller, or raise that limit or the heap (-Xmx)";
    }

    final void countRefusal() {
        refused.incrementAndGet();
    }

    private boolean take(long units, long spare) {
        boolean fits = used.addAndGet(units) <= most - spare;
        if (fits
                && (draw == null
                        || draw.from().take(units * draw.unitBytes(), spare * draw.unitBytes() + draw.spare()))) {
            return true;
        }
        poolWasFull = fits;
        used.addAndGet(-units);
        return false;
    }
}

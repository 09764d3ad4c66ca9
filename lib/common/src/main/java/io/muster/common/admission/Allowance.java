package io.muster.common.admission;

/// Memory that a call holds. Only what exceeds the first bytes counts against the budget, so that small calls
/// succeed while large ones exhaust it. Thread-safe.
public final class Allowance implements AutoCloseable {
    /// The bytes that are not counted. They are part of the fixed cost of each call.
    public static final int FREE_BYTES = 1536;

    /// A call that holds more is large. A single v3 value of the default maximum size is not.
    public static final int LARGE_BYTES = 2 << 20;

    // Less than half, because a budget that is half full ends the streams that are not read.
    private static final int SPARE_SHARE = 4;

    private final Budget ordinary;
    private final Budget large;

    // Guarded by this.
    private Budget current;
    private Budget lastAsked;
    private Reservation reservation;
    private long held;
    private boolean closed;
    private boolean sparing;

    public Allowance(Budget budget) {
        this(budget, budget);
    }

    /// @param large takes over all bytes of a large call, so that it cannot displace ordinary ones
    public Allowance(Budget ordinary, Budget large) {
        this.ordinary = ordinary;
        this.large = large;
        this.current = ordinary;
        this.lastAsked = ordinary;
        this.reservation = ordinary.reserve();
    }

    /// Leaves a quarter of each budget to others from here on. For streams, which may hold their bytes for long.
    public synchronized void leaveSpare() {
        sparing = true;
    }

    /// Adds bytes; false, without a change, if the budget has too few or this allowance is closed.
    public synchronized boolean grow(long bytes) {
        Budget wanted = held + bytes > LARGE_BYTES ? large : held == 0 ? ordinary : current;
        lastAsked = wanted;
        long more = counted(held + bytes) - counted(held);
        if (wanted == current
                ? more > 0 && !reservation.grow(more, spare(wanted))
                : !moveTo(wanted, counted(held + bytes))) {
            return false;
        }
        held += bytes;
        return true;
    }

    /// Grows to at least this size.
    public synchronized boolean cover(long bytes) {
        return bytes <= held || grow(bytes - held);
    }

    public synchronized void shrink(long bytes) {
        reservation.shrink(counted(held) - counted(held - bytes));
        held -= bytes;
    }

    /// The message for a client whose bytes did not fit.
    public synchronized String refusal() {
        return lastAsked.refusal();
    }

    @Override
    public synchronized void close() {
        closed = true;
        reservation.close();
    }

    private boolean moveTo(Budget budget, long bytes) {
        Reservation next = budget.reserve();
        if (closed || !next.grow(bytes, spare(budget))) {
            return false;
        }
        reservation.close();
        reservation = next;
        current = budget;
        return true;
    }

    private long spare(Budget budget) {
        return sparing ? budget.most() / SPARE_SHARE : 0;
    }

    private static long counted(long bytes) {
        return Math.max(0, bytes - FREE_BYTES);
    }
}

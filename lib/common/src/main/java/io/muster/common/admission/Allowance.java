package io.muster.common.admission;

/// Memory that a call holds. Only what exceeds the first bytes counts against the budget, so that small calls
/// succeed while large ones exhaust it. Thread-safe.
public final class Allowance implements AutoCloseable {
    /// The bytes that are not counted. They are part of the fixed cost of each call.
    public static final int FREE_BYTES = 1536;

    private final Budget budget;
    private final Reservation reservation;
    // Guarded by this.
    private long held;
    private boolean sparing;
    private long missingBytes;

    public Allowance(Budget budget) {
        this.budget = budget;
        this.reservation = budget.reserve();
    }

    /// Leaves a quarter of the budget to others from here on. For streams, which may hold their bytes for long.
    public synchronized void leaveSpare() {
        sparing = true;
    }

    /// Adds bytes; false, without a change, if the budget has too few or this allowance is closed.
    public synchronized boolean grow(long bytes) {
        // Less than half, because a budget that is half full ends the streams that are not read.
        return grow(bytes, sparing ? budget.most() / 4 : 0);
    }

    /// Like [#grow], for bytes that only make a call faster. It leaves more to others, and a failure does not count as
    /// a rejection.
    public synchronized boolean growIfPlenty(long bytes) {
        return hasPlentyFor(bytes) && grow(bytes, 0);
    }

    /// Whether [#growIfPlenty] would succeed now.
    public synchronized boolean hasPlentyFor(long bytes) {
        long more = counted(held + bytes) - counted(held);
        return more == 0 || budget.used() + more + budget.keptForOthers(counted(held)) <= budget.most() / 8 * 5;
    }

    /// Grows to at least this size.
    public synchronized boolean cover(long bytes) {
        return bytes <= held || grow(bytes - held);
    }

    public synchronized void shrink(long bytes) {
        reservation.shrink(counted(held) - counted(held - bytes));
        held -= bytes;
    }

    public synchronized long held() {
        return held;
    }

    /// The message for a client whose bytes did not fit.
    public synchronized String refusal() {
        return missingBytes > budget.most() ? budget.excess(missingBytes) : budget.refusal();
    }

    @Override
    public void close() {
        reservation.close();
    }

    private boolean grow(long bytes, long spare) {
        long more = counted(held + bytes) - counted(held);
        if (more > 0 && !reservation.grow(more, spare)) {
            missingBytes = more;
            return false;
        }
        held += bytes;
        return true;
    }

    private static long counted(long bytes) {
        return Math.max(0, bytes - FREE_BYTES);
    }
}

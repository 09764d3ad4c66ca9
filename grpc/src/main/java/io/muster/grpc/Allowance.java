package io.muster.grpc;

import io.muster.admission.Budget;
import io.muster.admission.Reservation;

/// Memory that a call holds. Only what exceeds the first bytes counts against the budget, so that small calls
/// succeed while large ones exhaust it. Thread-safe.
final class Allowance implements AutoCloseable {
    /// The bytes that are not counted. They are part of the fixed cost of each call.
    static final int FREE_BYTES = 1536;

    private final Budget budget;
    private final Reservation reservation;

    // Guarded by this.
    private long held;

    Allowance(Budget budget) {
        this.budget = budget;
        this.reservation = budget.reserve();
    }

    /// Adds bytes; false, without a change, if the budget has too few.
    synchronized boolean grow(long bytes) {
        long more = counted(held + bytes) - counted(held);
        if (more > 0 && !reservation.grow(more)) {
            return false;
        }
        held += bytes;
        return true;
    }

    synchronized void shrink(long bytes) {
        reservation.shrink(counted(held) - counted(held - bytes));
        held -= bytes;
    }

    /// The message for a client whose bytes did not fit.
    String refusal() {
        return budget.refusal();
    }

    @Override
    public void close() {
        reservation.close();
    }

    private static long counted(long bytes) {
        return Math.max(0, bytes - FREE_BYTES);
    }
}

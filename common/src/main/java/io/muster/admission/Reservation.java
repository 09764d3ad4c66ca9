package io.muster.admission;

/// One request's share of a [Budget]. Thread-safe, so a request may end while its work still runs.
public final class Reservation implements AutoCloseable {

    private final Budget budget;

    // Guarded by this.
    private long held;
    private boolean closed;

    Reservation(Budget budget) {
        this.budget = budget;
    }

    /// Takes more units; false if the budget has too few, or this reservation is closed.
    public synchronized boolean grow(long units) {
        if (closed || !budget.enter(units)) {
            return false;
        }
        held += units;
        return true;
    }

    /// Releases some of the units, at most those that it holds.
    public synchronized void shrink(long units) {
        long released = Math.min(units, held);
        held -= released;
        budget.leave(released);
    }

    /// Releases all units. Further calls have no effect.
    @Override
    public synchronized void close() {
        closed = true;
        shrink(held);
    }
}

package io.muster.common.admission;

import java.time.Duration;

/// One request's share of a [Budget]. Thread-safe, so a request may end while its work still runs.
public final class Reservation implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Budget budget;

    // Guarded by this.
    private long held;
    private boolean closed;

    Reservation(Budget budget) {
        this.budget = budget;
    }

    /// Takes more units; false if the budget has too few, or this reservation is closed.
    public boolean grow(long units) {
        return grow(units, 0);
    }

    /// Takes more units if at least `spare` remain for others.
    public synchronized boolean grow(long units, long spare) {
        if (closed || !budget.enter(units, spare, held)) {
            return false;
        }
        held += units;
        return true;
    }

    /// Like [#grow], but waits for other requests to release units. For virtual threads.
    public boolean growWithin(long units, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < timeout.toNanos()) {
            if (fits(units) && grow(units)) {
                return true;
            }
            if (isClosed()) {
                return false;
            }
            Thread.sleep(PAUSE);
        }
        return grow(units);
    }

    private synchronized boolean fits(long units) {
        return budget.used() + units + budget.keptForOthers(held) <= budget.most();
    }

    private synchronized boolean isClosed() {
        return closed;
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

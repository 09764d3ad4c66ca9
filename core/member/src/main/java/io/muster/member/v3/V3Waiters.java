package io.muster.member.v3;

import io.muster.mvcc.api.V3Error;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The requests that wait for the v3 store to apply a committed entry. May be used from any thread.
public final class V3Waiters {
    private final ApplyClock clock;
    private final long patienceNanos;
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private long applied;
    private boolean closed;

    private record Waiter(long index, long sinceNanos, Consumer<@Nullable V3Error> then) {}

    public V3Waiters(ApplyClock clock, long patienceNanos, long applied) {
        this.clock = clock;
        this.patienceNanos = patienceNanos;
        this.applied = applied;
    }

    /// Waits for an entry without blocking.
    ///
    /// @param then gets null once the entry is applied, or the reason why the wait has ended before
    public void await(long index, Consumer<@Nullable V3Error> then) {
        V3Error error;
        synchronized (this) {
            if (!closed && index > applied) {
                waiting.add(new Waiter(index, clock.nanos(), then));
                return;
            }
            error = closed ? V3Error.STOPPED : null;
        }
        then.accept(error);
    }

    public void applied(long index) {
        synchronized (this) {
            applied = index;
        }
        end(waiter -> waiter.index <= index, null);
    }

    /// Call often.
    public void tick() {
        long now = clock.nanos();
        end(waiter -> now - waiter.sinceNanos > patienceNanos, V3Error.TIMEOUT);
    }

    public void close() {
        synchronized (this) {
            closed = true;
        }
        end(_ -> true, V3Error.STOPPED);
    }

    private void end(Predicate<Waiter> isDue, @Nullable V3Error error) {
        for (Waiter due = takeFirstIf(isDue); due != null; due = takeFirstIf(isDue)) {
            due.then.accept(error);
        }
    }

    private synchronized @Nullable Waiter takeFirstIf(Predicate<Waiter> isDue) {
        return !waiting.isEmpty() && isDue.test(waiting.element()) ? waiting.remove() : null;
    }
}

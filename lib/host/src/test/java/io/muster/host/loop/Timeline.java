package io.muster.host.loop;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The events of a simulated world, in the order of their time. The world's time is that of the present
/// event, and jumps to the next one.
public final class Timeline {
    private static final Comparator<Event> ORDER =
            Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number);

    private final PriorityQueue<Event> events = new PriorityQueue<>(ORDER);
    private final List<LockstepThread> threads = new ArrayList<>();
    private long nowNanos;
    private long number;
    private long steps;

    private record Event(
            long atNanos, long number, @Nullable Object owner, Runnable task) {}

    /// The nanoseconds since the beginning of the world.
    public long nanos() {
        return nowNanos;
    }

    /// The number of events so far.
    public long steps() {
        return steps;
    }

    /// Those that have not ended.
    List<LockstepThread> threads() {
        return threads;
    }

    /// Ends all threads. Call it when no more events will happen.
    public void endThreads() {
        List.copyOf(threads).forEach(LockstepThread::kill);
    }

    /// Adds an event.
    public void after(long delayNanos, Runnable task) {
        at(nowNanos + delayNanos, null, task);
    }

    /// Adds an event; one of the past happens now.
    public void at(long nanos, Runnable task) {
        at(nanos, null, task);
    }

    /// Adds an event of some owner.
    void at(long nanos, @Nullable Object owner, Runnable task) {
        events.add(new Event(Math.max(nanos, nowNanos), number++, owner, task));
    }

    /// Lets the present event take some time. Other events happen meanwhile: those of some owners at once,
    /// because the present event may depend on them, and the rest afterwards.
    void spend(long nanos, Predicate<Object> owners) {
        long until = nowNanos + nanos;
        Optional<Event> next = next(until, owners);
        while (next.isPresent()) {
            events.remove(next.get());
            run(next.get());
            next = next(until, owners);
        }
        nowNanos = until;
    }

    private Optional<Event> next(long untilNanos, Predicate<Object> owners) {
        return events.stream()
                .filter(event -> event.atNanos() <= untilNanos && event.owner() != null && owners.test(event.owner()))
                .min(ORDER);
    }

    private void run(Event event) {
        nowNanos = event.atNanos();
        steps++;
        event.task().run();
    }

    /// Lets the next event happen, unless that is later than `untilNanos`: then only the time passes.
    ///
    /// @return whether there was one
    public boolean runNext(long untilNanos) {
        Event next = events.peek();
        if (next == null || next.atNanos() > untilNanos) {
            nowNanos = Math.max(nowNanos, untilNanos);
            return false;
        }
        events.remove();
        run(next);
        return true;
    }
}

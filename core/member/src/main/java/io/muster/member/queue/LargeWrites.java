package io.muster.member.queue;

import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// The queue of large writes, which sends them to the log one at a time. A small write then waits behind one
/// large write at most, and only one large write at a time is sent to the other members, once to each. While
/// small writes arrive too, large writes get a sixteenth of the time. May be used from any thread.
///
/// A write holds up the next one for half a second at most. If it takes longer, the network is the limit, and the
/// writes in the queue would time out while a link is idle.
public final class LargeWrites {
    /// The size from which a write counts as large.
    public static final int LEAST_BYTES = 256 << 10;

    private static final int REST = 15;
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    // Small writes come in bursts, so one counts for at least this long.
    private static final long SMALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Function<Command, CompletableFuture<CommandOutcome>> log;
    private final long patienceNanos;
    private final Scheduler scheduler;
    private final Queue<Waiting> line = new ConcurrentLinkedQueue<>();

    // Whether a small write has arrived since `smallSinceNanos`.
    private volatile boolean smallCame;
    private long smallSinceNanos;

    // Includes the write that is being sent.
    private final AtomicInteger count = new AtomicInteger();

    private record Waiting(Command command, long sinceNanos, CompletableFuture<CommandOutcome> outcome) {}

    /// @param patienceNanos how long a write may wait in the queue
    public LargeWrites(
            Function<Command, CompletableFuture<CommandOutcome>> log, long patienceNanos, Scheduler scheduler) {
        this.log = log;
        this.patienceNanos = patienceNanos;
        this.scheduler = scheduler;
        this.smallSinceNanos = scheduler.nanoTime();
    }

    public CompletableFuture<CommandOutcome> submit(Command command) {
        if (WriteQueue.sizeOf(command) < LEAST_BYTES) {
            if (!smallCame) {
                smallCame = true;
            }
            return log.apply(command);
        }
        Waiting last = new Waiting(command, scheduler.nanoTime(), new CompletableFuture<>());
        line.add(last);
        if (count.getAndIncrement() == 0) {
            sendNext();
        }
        return last.outcome();
    }

    private void sendNext() {
        boolean more = true;
        while (more) {
            Waiting first = line.remove();
            CompletableFuture<CommandOutcome> sent = scheduler.nanoTime() - first.sinceNanos() > patienceNanos
                    ? CompletableFuture.completedFuture(RaftFailures.TIMED_OUT)
                    : log.apply(first.command());
            if (!sent.isDone()) {
                long sentNanos = scheduler.nanoTime();
                if (sentNanos - smallSinceNanos > SMALL_NANOS) {
                    smallSinceNanos = sentNanos;
                    smallCame = false;
                }
                AtomicBoolean hasTurn = new AtomicBoolean(true);
                scheduler.after(TURN_NANOS, () -> {
                    if (passesTurn(hasTurn)) {
                        sendNext();
                    }
                });
                var _ = sent.thenAccept(outcome -> {
                    if (passesTurn(hasTurn)) {
                        rest(scheduler.nanoTime() - sentNanos, this::sendNext);
                    }
                    first.outcome().complete(outcome);
                });
                return;
            }
            more = count.decrementAndGet() > 0;
            first.outcome().complete(sent.join());
        }
    }

    // Ends a write's turn, once. Returns whether another write waits for it.
    private boolean passesTurn(AtomicBoolean hasTurn) {
        return hasTurn.getAndSet(false) && count.decrementAndGet() > 0;
    }

    private void rest(long tookNanos, Runnable then) {
        if (smallCame) {
            scheduler.after(Math.clamp(TURN_NANOS - tookNanos, 0, tookNanos * REST), then);
        } else {
            then.run();
        }
    }
}

package io.muster.member.health;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.store.Footprint;
import io.muster.keyspace.store.Store;
import io.muster.member.queue.WriteQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the callers that v3 would refuse from filling the memory that v3 needs. Their v2 writes that add data are
/// refused once v2 holds half of what makes the member with the smallest heap short of memory.
///
/// A member cannot count the writes in flight on the others. So each lets only a few megabytes through at a time, and
/// judges the next writes once it has applied those.
public final class V2Allowance {
    private static final long IN_FLIGHT_BYTES = 4 << 20;
    // This much fits into any heap, so the other members are not asked for theirs.
    private static final long SMALL_BYTES = 4 << 20;
    // The history's newest values are usually those of keys, and only writes shorten it. So it counts only beyond
    // this part of the limit, and deleting keys makes room.
    private static final int FREE_HISTORY_PART = 4;

    private static final String REFUSAL = "no memory left for clients that v3 would refuse";

    private record Write(
            KeyCommand command,
            long bytes,
            Supplier<CompletableFuture<Boolean>> exempt,
            CompletableFuture<Outcome> outcome) {}

    private final Keyspace keyspace;
    private final Store store;
    private final SmallestHeap heap;

    // Guarded by this.
    private final Deque<Write> waiting = new ArrayDeque<>();
    private long inFlight;
    private boolean draining;
    private boolean awaitsHeaps;

    public V2Allowance(Keyspace keyspace, Store store, SmallestHeap heap) {
        this.keyspace = keyspace;
        this.store = store;
        this.heap = heap;
    }

    /// Whether a write was refused here, and so has certainly had no effect.
    public static boolean hasRefused(Failure failure) {
        return failure.code() == ErrorCode.RAFT_INTERNAL && failure.cause().contains(REFUSAL);
    }

    /// See [io.muster.member.MemberStores#boundedKeyspace].
    public Keyspace keyspace(Supplier<CompletableFuture<Boolean>> exempt) {
        return new Keyspace() {
            @Override
            public CompletableFuture<Outcome> submit(KeyCommand command) {
                return MemoryWatch.adds(command) || addsExpiration(command)
                        ? enqueue(new Write(command, mostBytes(command), exempt, new CompletableFuture<>()))
                        : keyspace.submit(command);
            }

            @Override
            public CompletableFuture<Outcome> get(Read read) {
                return keyspace.get(read);
            }

            @Override
            public Watch watch(WatchRequest follow, Watch.Listener listener) {
                return keyspace.watch(follow, listener);
            }

            @Override
            public long index() {
                return keyspace.index();
            }
        };
    }

    // The refresh of a permanent key stores its whole path.
    private boolean addsExpiration(KeyCommand command) {
        return !(command instanceof Command.Delete || command instanceof Command.CompareAndDelete)
                && store.survey(store.logTime())
                        .find(keyOf(command))
                        .filter(row -> row.node().expiration() == null)
                        .isPresent();
    }

    // Each level may be a new directory.
    private static long mostBytes(KeyCommand command) {
        return 2L * WriteQueue.sizeOf(command) + (keyOf(command).depth() + 2L) * Footprint.OBJECT_BYTES;
    }

    private static Key keyOf(KeyCommand command) {
        return switch (command) {
            case Command.Create c -> c.key();
            case Command.CreateInOrder c -> c.directory();
            case Command.Set c -> c.key();
            case Command.Update c -> c.key();
            case Command.CompareAndSwap c -> c.key();
            case Command.Delete c -> c.key();
            case Command.CompareAndDelete c -> c.key();
        };
    }

    private CompletableFuture<Outcome> enqueue(Write write) {
        synchronized (this) {
            waiting.add(write);
        }
        drain();
        return write.outcome;
    }

    // One thread at a time, so that writes which complete at once do not nest.
    private void drain() {
        synchronized (this) {
            if (draining) {
                return;
            }
            draining = true;
        }
        for (Write write = next(); write != null; write = next()) {
            judge(write);
        }
    }

    private synchronized @Nullable Write next() {
        Write write = waiting.peek();
        if (write == null || (inFlight > 0 && inFlight + write.bytes > IN_FLIGHT_BYTES) || !knowsHeaps()) {
            draining = false;
            return null;
        }
        inFlight += write.bytes;
        return waiting.remove();
    }

    private boolean knowsHeaps() {
        Footprint held = store.footprint();
        if (held.keys() + held.history() < SMALL_BYTES) {
            return true;
        }
        CompletableFuture<Void> asked = heap.refresh();
        if (!asked.isDone() && !awaitsHeaps) {
            awaitsHeaps = true;
            var _ = asked.thenRun(this::drain);
        }
        return asked.isDone();
    }

    private void judge(Write write) {
        Failure refusal = refusal();
        if (refusal == null) {
            var _ = CompletableFuture.completedFuture(write.command)
                    .thenCompose(keyspace::submit)
                    .whenComplete((outcome, fault) -> {
                        if (outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL) {
                            failWaiting(failure);
                        }
                        leave(write);
                        complete(write, outcome, fault);
                    });
            return;
        }
        // The check of a password must not hold up the others.
        leave(write);
        var _ = CompletableFuture.completedFuture(write.exempt)
                .thenCompose(Supplier::get)
                .thenCompose(exempt ->
                        exempt ? keyspace.submit(write.command) : CompletableFuture.<Outcome>completedFuture(refusal))
                .whenComplete((outcome, fault) -> complete(write, outcome, fault));
    }

    private @Nullable Failure refusal() {
        long limit = MemoryWatch.fullBytes(heap.bytes()) / 2;
        Footprint footprint = store.footprint();
        long held = footprint.keys() + Math.max(0, footprint.history() - limit / FREE_HISTORY_PART);
        return held < limit
                ? null
                : MemoryWatch.refusal((REFUSAL + ": v2 holds %d MB, and they may fill"
                                + " %d MB, half of what stops v3 writes; delete v2 keys, use a certificate or user that"
                                + " v3 admits, or give all members larger heaps (-Xmx)")
                        .formatted(held >> 20, limit >> 20));
    }

    // Without a quorum, they would wait for one timeout after another.
    private void failWaiting(Failure failure) {
        List<Write> failed;
        synchronized (this) {
            failed = List.copyOf(waiting);
            waiting.clear();
        }
        failed.forEach(write -> write.outcome.complete(failure));
    }

    private void leave(Write write) {
        synchronized (this) {
            inFlight -= write.bytes;
        }
        drain();
    }

    private static void complete(Write write, Outcome outcome, @Nullable Throwable fault) {
        if (fault == null) {
            write.outcome.complete(outcome);
        } else {
            write.outcome.completeExceptionally(fault);
        }
    }
}

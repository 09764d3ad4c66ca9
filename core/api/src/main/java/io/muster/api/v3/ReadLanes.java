package io.muster.api.v3;

import io.muster.api.v3.call.Readers;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets short reads overtake long ones, although nobody knows in advance how long a read is.
///
/// Each lane runs a few reads at once, for a bounded amount of work. A read that exceeds it moves to the next lane, so
/// it waits only for reads of about its own size. It keeps its thread while it waits. If too many do, it is abandoned
/// and starts again when its turn comes, which wastes only the work of the earlier lanes.
final class ReadLanes implements Readers {
    private static final ScopedValue<Read> CURRENT = ScopedValue.newInstance();

    /// @param places the reads that run at once
    /// @param rows the work after which a read leaves the lane
    record Size(int places, long rows) {}

    private static final class Lane {
        final long rows;
        final Queue<Read> waiting = new ArrayDeque<>();
        int free;

        Lane(Size size) {
            this.rows = size.rows();
            this.free = size.places();
        }
    }

    private static final class Read {
        /// Returns what to do if the read was not abandoned.
        final Supplier<Runnable> task;

        int lane;
        long rows;
        boolean abandoned;
        /// Wakes the thread of a read that waits with it.
        @Nullable
        Semaphore paused;

        Read(Supplier<Runnable> task, int lane) {
            this.task = task;
            this.lane = lane;
        }
    }

    private static final class Abandoned extends RuntimeException {
        Abandoned() {
            super(null, null, false, false);
        }
    }

    private final List<Lane> lanes;
    private final Executor threads;
    // Guarded by this, like the lanes.
    private int freePauses;

    /// @param sizes at least two; the last has no limit of rows
    /// @param pauses how many reads may wait with their threads
    /// @param threads starts each task at once
    ReadLanes(List<Size> sizes, int pauses, Executor threads) {
        this.lanes = sizes.stream().map(Lane::new).toList();
        this.freePauses = pauses;
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        enter(new Read(() -> task, 0));
    }

    @Override
    public <T> CompletableFuture<T> query(Supplier<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        enter(new Read(
                () -> {
                    try {
                        T value = query.get();
                        return () -> result.complete(value);
                    } catch (RuntimeException | Error e) {
                        return () -> result.completeExceptionally(e);
                    }
                },
                0));
        return result;
    }

    @Override
    public void worked(int rows) {
        if (CURRENT.isBound()) {
            Read read = CURRENT.get();
            read.rows += rows;
            if (read.abandoned || (read.rows > lanes.get(read.lane).rows && !moveOn(read))) {
                throw new Abandoned();
            }
        }
    }

    private void enter(Read read) {
        synchronized (this) {
            Lane lane = lanes.get(read.lane);
            if (lane.free == 0) {
                lane.waiting.add(read);
                return;
            }
            lane.free--;
        }
        start(read);
    }

    private void start(@Nullable Read first) {
        if (first != null) {
            threads.execute(() -> {
                for (Read read = first; read != null; ) {
                    read = run(read);
                }
            });
        }
    }

    /// Returns the next read for this thread.
    private @Nullable Read run(Read read) {
        read.rows = 0;
        Runnable outcome = ScopedValue.where(CURRENT, read).call(read.task::get);
        int lane = read.lane;
        if (read.abandoned) {
            enter(new Read(read.task, lane + 1));
            return leave(lane);
        }
        try {
            outcome.run();
        } catch (RuntimeException | Error e) {
            start(leave(lane));
            throw e;
        }
        return leave(lane);
    }

    /// False if the read must be abandoned.
    private boolean moveOn(Read read) {
        Semaphore turn = new Semaphore(0);
        int previous = read.lane;
        synchronized (this) {
            Lane next = lanes.get(previous + 1);
            if (next.free > 0) {
                next.free--;
                turn.release();
            } else if (freePauses > 0) {
                freePauses--;
                read.paused = turn;
                next.waiting.add(read);
            } else {
                read.abandoned = true;
                return false;
            }
            read.lane++;
        }
        start(leave(previous));
        turn.acquireUninterruptibly();
        return true;
    }

    /// Passes a place on. Returns the read that got it, if that needs a thread.
    private synchronized @Nullable Read leave(int number) {
        Lane lane = lanes.get(number);
        Read next = lane.waiting.poll();
        if (next == null) {
            lane.free++;
        } else if (next.paused != null) {
            freePauses++;
            next.paused.release();
            next.paused = null;
            return null;
        }
        return next;
    }
}

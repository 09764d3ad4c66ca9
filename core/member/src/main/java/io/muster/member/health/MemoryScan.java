package io.muster.member.health;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.store.Tree;
import io.muster.keyspace.store.TreeDigest;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The periodic check, on its own thread, that the keys in memory still match their digests. Digests are computed when
/// a key is written or loaded, so comparing them cannot reveal later damage.
///
/// A damaged member halts without marking its data directory: a restart loads the keys again, and [DivergenceCheck]
/// detects damage that has reached a snapshot.
public final class MemoryScan implements AutoCloseable {
    // Scans take at most this part of one processor's time.
    private static final int PART = 30;

    private final Supplier<Tree.Directory> root;
    private final BooleanSupplier loading;
    private final long pauseNanos;
    private final Scheduler scheduler;
    private final Consumer<Throwable> halt;
    private final EventLoop loop;
    private volatile boolean closed;

    /// @param loading whether a snapshot is being loaded that needs the memory of the old tree
    public MemoryScan(
            Supplier<Tree.Directory> root,
            BooleanSupplier loading,
            Duration pause,
            Scheduler scheduler,
            Consumer<Throwable> halt) {
        this.root = root;
        this.loading = loading;
        this.pauseNanos = pause.toNanos();
        this.scheduler = scheduler;
        this.halt = halt;
        this.loop = scheduler.newLoop("memory-scan", halt);
    }

    public void start() {
        loop.start();
        loop.schedule(this::scan, pauseNanos);
    }

    @Override
    public void close() {
        closed = true;
        loop.stopNow();
    }

    private void scan() {
        long begun = scheduler.nanoTime();
        if (TreeDigest.isDamaged(root.get(), () -> closed || loading.getAsBoolean())) {
            halt.accept(new IOException("the keys in memory do not match their checksums; test this machine's memory,"
                    + " then start the member again"));
        } else {
            loop.schedule(this::scan, Math.max(pauseNanos, (PART - 1) * (scheduler.nanoTime() - begun)));
        }
    }
}

package io.muster.member.v3;

import io.muster.host.loop.EventLoop;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.DiskFullException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Frees the disk space of purged history, on a thread that starts at the first need. May be used from any thread.
public final class V3Defragmenter {
    private static final Logger LOG = LoggerFactory.getLogger(V3Defragmenter.class);

    // A client may take a large response for as long as it likes, and etcdctl waits for 5 s.
    private static final long VIEW_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private final V3Data data;
    private final LongSupplier nanoTime;
    private final Supplier<EventLoop> newLoop;
    private final Queue<CompletableFuture<Result<Long>>> waiting = new ConcurrentLinkedQueue<>();
    private @Nullable EventLoop loop;
    private boolean closed;

    public V3Defragmenter(V3Data data, LongSupplier nanoTime, Supplier<EventLoop> newLoop) {
        this.nanoTime = nanoTime;
        this.data = data;
        this.newLoop = newLoop;
    }

    /// Gives the size on disk afterwards. Rows that long reads still see stay.
    public CompletableFuture<Result<Long>> run() {
        return run(backend -> {
            long start = nanoTime.getAsLong();
            backend.awaitOpenViews(() -> nanoTime.getAsLong() - start > VIEW_WAIT_NANOS);
            backend.reclaimSpace();
        });
    }

    private synchronized CompletableFuture<Result<Long>> run(Consumer<Backend> how) {
        if (closed) {
            return CompletableFuture.completedFuture(V3Error.STOPPED.result());
        }
        if (loop == null) {
            loop = newLoop.get();
            loop.start();
        }
        CompletableFuture<Result<Long>> size = new CompletableFuture<>();
        waiting.add(size);
        loop.execute(() -> {
            size.complete(reclaimSpace(how));
            waiting.removeIf(CompletableFuture::isDone);
        });
        return size;
    }

    /// A slow pass, which gives way to the next request: scripts run `defrag` right after a compaction.
    public CompletableFuture<Result<Long>> runInBackground() {
        BooleanSupplier superseded = () -> waiting.size() > 1;
        return run(backend -> {
            backend.awaitOpenViews(superseded);
            backend.reclaimMostSpace(superseded);
        });
    }

    public boolean isRunning() {
        return waiting.stream().anyMatch(size -> !size.isDone());
    }

    public void close() {
        synchronized (this) {
            closed = true;
            if (loop != null) {
                loop.stopNow();
            }
        }
        waiting.forEach(size -> size.complete(V3Error.STOPPED.result()));
    }

    private Result<Long> reclaimSpace(Consumer<Backend> how) {
        try {
            LOG.info("defragmenting the v3 store bytes={}", data.diskBytes());
            how.accept(data.backend());
            long bytes = data.diskBytes();
            LOG.info("defragmented the v3 store bytes={}", bytes);
            return Result.of(bytes);
        } catch (DiskFullException e) {
            LOG.warn("cannot defragment the v3 store: {}", e.getMessage());
            return V3Failures.noSpace(String.valueOf(e.getMessage())).result();
        } catch (IllegalStateException replacedOrClosed) {
            return V3Error.STOPPED.result();
        }
    }
}

package io.muster.member.v3;

import io.muster.host.loop.EventLoop;
import io.muster.mvcc.backend.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work on a v3 store, one job after the other on a thread of its own, so that the disk never delays heartbeats. A
/// job that finds the disk full is repeated, and later ones wait. Any other fault halts the member. May be used from
/// any thread.
public final class V3Jobs {
    private static final Logger LOG = LoggerFactory.getLogger(V3Jobs.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    public interface Job {
        void run() throws IOException;
    }

    private final EventLoop loop;
    private final Queue<Job> waiting = new ConcurrentLinkedQueue<>();
    // Includes the running job. Whoever raises it from 0 starts the work.
    private final AtomicInteger count = new AtomicInteger();
    private volatile @Nullable String obstacle;

    public V3Jobs(EventLoop loop) {
        this.loop = loop;
        // Sends the response and the events of a small write without waking another thread.
        loop.borrowIdleLoops();
        loop.start();
    }

    public void add(Job job) {
        waiting.add(job);
        if (count.getAndIncrement() == 0) {
            loop.execute(this::runFirst);
        }
    }

    /// Runs a job on the caller's thread, which also gets its fault, unless it has to wait.
    public void runOrAdd(Job job) {
        waiting.add(job);
        if (count.getAndIncrement() == 0) {
            runFirst();
        }
    }

    /// Why the jobs wait; null when they do not.
    public @Nullable String obstacle() {
        return obstacle;
    }

    /// Waits for the running job, and starts no more.
    public void stop() {
        loop.stop();
    }

    private void runFirst() {
        try {
            waiting.element().run();
        } catch (DiskFullException e) {
            if (obstacle == null) {
                LOG.warn("the v3 store waits for free space, and the log keeps its entries: {}", e.getMessage());
            }
            obstacle = String.valueOf(e.getMessage());
            loop.schedule(this::runFirst, RETRY_NANOS);
            return;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (obstacle != null) {
            obstacle = null;
            LOG.info("the v3 store has space again");
        }
        waiting.remove();
        if (count.decrementAndGet() > 0) {
            loop.execute(this::runFirst);
        }
    }
}

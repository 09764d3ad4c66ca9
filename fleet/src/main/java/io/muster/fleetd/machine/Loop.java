package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.common.os.Reason;
import io.muster.fleet.store.KeyspaceUnavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does one thing again and again in a thread of its own, at the latest after a pause, and sooner when
/// woken.
final class Loop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);

    private static final Duration QUIET = Duration.ofMillis(50);
    private static final Duration SWARM_MAX = Duration.ofMillis(500);

    /// One round. Returns the pause after it.
    interface Round {
        Duration run() throws InterruptedException, IOException;
    }

    private final String name;
    private final Round round;
    private final Duration afterFailure;
    private final Semaphore wakeups = new Semaphore(0);
    private final Thread thread;
    private Outage outage = new Outage();
    private boolean waits;
    private volatile boolean closed;

    /// @param afterFailure about the pause after a round that the keyspace or systemd did not answer
    Loop(String name, Duration afterFailure, Round round) {
        this.name = name;
        this.round = round;
        this.afterFailure = afterFailure;
        this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
    }

    /// @param shared what the loops of this machine tell of together
    void start(Outage shared) {
        outage = shared;
        thread.start();
    }

    void wake() {
        wakeups.release();
    }

    private void run() {
        try {
            while (!closed) {
                Duration pause = runOnce();
                if (wakeups.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    awaitQuiet();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("the {} ends", name);
        }
    }

    /// Changes come in swarms, and a round for all of them costs as much as one for the first.
    private void awaitQuiet() throws InterruptedException {
        Deadline latest = Deadline.in(SWARM_MAX);
        do {
            wakeups.drainPermits();
        } while (!latest.hasPassed() && wakeups.tryAcquire(QUIET.toNanos(), TimeUnit.NANOSECONDS));
    }

    private Duration runOnce() throws InterruptedException {
        try {
            Duration pause = round.run();
            waits = false;
            return pause;
        } catch (KeyspaceUnavailable e) {
            if (!closed && !waits) {
                waits = true;
                outage.begin(e);
            }
        } catch (IOException e) {
            // told once, as it can last for days
            if (!closed && !waits) {
                waits = true;
                LOG.warn("the {} waits: {}", name, Reason.of(e));
            }
        } catch (RuntimeException e) {
            // a fault in one round must not end all later ones
            LOG.error("a round of the {} failed", name, e);
        }
        // many machines lost the same keyspace, and shall not come back in the same moment
        long mean = afterFailure.toNanos();
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(mean / 2, mean * 3 / 2));
    }

    /// Ends the loop, and returns when its last round has ended.
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

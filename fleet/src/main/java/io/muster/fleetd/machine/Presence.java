package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.common.os.Reason;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the machine's key alive, and so knows whether there is a keyspace.
final class Presence {
    /// The file in the units directory with the time of the last renewal. On Linux, all processes share the clock of
    /// `System.nanoTime`, and setting the date does not move it.
    static final String STAMP = ".renewed";

    private static final Logger LOG = LoggerFactory.getLogger(Presence.class);
    private static final int TRIES = 4;

    private final Machines machines;
    private final IdClaim claim;
    private final Duration ttl;
    private final Path stamp;
    private volatile boolean leaving;
    private volatile Deadline recovered = Deadline.in(Duration.ZERO);
    private boolean announced;
    private int failures;
    private long renewed = System.nanoTime();

    /// @param stamp where to record renewals, for a daemon that restarts during an outage
    Presence(Machines machines, IdClaim claim, Duration ttl, Path stamp) {
        this.stamp = stamp;
        this.machines = machines;
        this.claim = claim;
        this.ttl = ttl;
    }

    /// Whether the machine is announced, or was a moment ago.
    synchronized boolean isConnected() {
        return failures < TRIES;
    }

    Duration renew() {
        // the key's life may begin as soon as it is asked for
        long asked = System.nanoTime();
        try {
            claim.renew();
            if (!claim.isHeld()) {
                count(0);
                return pause();
            }
            if (isFading()) {
                recovered = Deadline.in(ttl.dividedBy(2));
            }
            count(0);
            setRenewed(asked);
            announced = true;
            writeStamp(stamp, asked);
            if (leaving) {
                machines.announceLeaving(claim.id(), ttl);
            }
            return ttl.dividedBy(2);
        } catch (KeyspaceUnavailable e) {
            count(1);
            if (!announced) {
                readStamp(stamp);
            }
            throw e;
        }
    }

    private void writeStamp(Path file, long nanos) {
        try {
            Files.createDirectories(file.resolveSibling(""));
            Files.writeString(file, Long.toString(nanos));
        } catch (IOException e) {
            LOG.warn("cannot record the renewal: {}", Reason.of(file, e));
        }
    }

    private void readStamp(Path file) {
        try {
            long age = System.nanoTime() - Long.parseLong(Files.readString(file));
            setRenewed(System.nanoTime() - Math.max(age, age().toNanos()));
        } catch (NumberFormatException e) {
            LOG.debug("{} is incomplete", file);
        } catch (IOException e) {
            LOG.debug("no earlier renewal: {}", Reason.of(file, e));
        }
    }

    private synchronized Duration age() {
        return Duration.ofNanos(System.nanoTime() - renewed);
    }

    private synchronized void count(int failed) {
        failures = failed == 0 ? 0 : Math.min(TRIES, failures + failed);
    }

    private synchronized void setRenewed(long asked) {
        renewed = asked;
    }

    /// Whether the machine's key ends soon, so that other machines get its units. A third of its life is
    /// left then.
    synchronized boolean isFading() {
        return System.nanoTime() - renewed > ttl.multipliedBy(2).dividedBy(3).toNanos();
    }

    /// Whether a tenth of the TTL is left, or a second if that is more.
    boolean isExpiring() {
        return ttl.minus(age()).toMillis() < Math.max(1000, ttl.toMillis() / 10);
    }

    /// Whether reports of other machines may be missing only because they expired during an outage.
    boolean isRecovering() {
        return isFading() || !recovered.hasPassed();
    }

    /// Closes the machine to new units until it has left.
    void beginLeaving() {
        if (!leaving) {
            machines.announceLeaving(claim.id(), ttl);
            leaving = true;
        }
    }

    /// The pause after which a failed renewal is tried again, so that all tries fit into the key's life.
    Duration pause() {
        return ttl.dividedBy(3L * TRIES);
    }
}

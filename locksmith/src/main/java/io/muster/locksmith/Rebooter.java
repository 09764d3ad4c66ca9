package io.muster.locksmith;

import io.muster.client.CommandFailure;
import io.muster.keyspace.reboot.LockOutcome;
import io.muster.keyspace.reboot.LockOutcome.Done;
import io.muster.keyspace.reboot.LockOutcome.Reason;
import io.muster.keyspace.reboot.LockOutcome.Refused;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way of this machine to its next reboot. It waits until one is due, the window is open and the cluster
/// lets it, moves its units to other machines, and reboots. Once it is well again it gives its place back.
final class Rebooter {
    private static final Logger LOG = LoggerFactory.getLogger(Rebooter.class);

    private static final Duration LOOK = Duration.ofSeconds(5);
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final Duration WARNING = Duration.ofMinutes(5);

    private final Strategy strategy;
    private final Optional<RebootWindow> window;
    private final Machine machine;
    private final ClusterLock lock;
    private final Time time;
    private volatile boolean holds;

    /// The time, which tests replace.
    interface Time {
        ZonedDateTime now();

        void pass(Duration duration) throws InterruptedException;
    }

    Rebooter(Strategy strategy, Optional<RebootWindow> window, Machine machine, ClusterLock lock, Time time) {
        this.strategy = strategy;
        this.window = window;
        this.machine = machine;
        this.lock = lock;
        this.time = time;
    }

    /// Returns when the machine goes down.
    void run() throws CommandFailure, InterruptedException {
        if (strategy != Strategy.REBOOT) {
            giveBack();
        }
        while (true) {
            awaitDue();
            awaitWindow();
            if (isLocked() && !isTaken()) {
                continue;
            }
            warnUsers();
            // whoever stops this program from now on does so for the reboot, and the place must stay taken
            boolean held = holds;
            holds = false;
            if (machine.leaveAndReboot()) {
                return;
            }
            holds = held;
            LOG.error("systemd refused to reboot this machine; the next try is in {} min", LONGEST.toMinutes());
            release();
            time.pass(LONGEST);
        }
    }

    /// Gives back a place that the machine no longer needs, for this program is being stopped.
    synchronized void release() {
        if (holds) {
            try {
                lock.release(machine.id());
                holds = false;
            } catch (CommandFailure e) {
                LOG.warn("this machine keeps its place in the reboot lock: {}", e.lines());
            }
        }
    }

    private boolean isLocked() throws InterruptedException {
        return strategy == Strategy.ETCD_LOCK || (strategy == Strategy.BEST_EFFORT && machine.runsMember());
    }

    /// After a reboot the machine has a place still.
    private void giveBack() throws CommandFailure, InterruptedException {
        Duration pause = LOOK;
        while (true) {
            String reason;
            try {
                if (!machine.isUp()) {
                    reason = "the machine still starts";
                } else if (!lock.isHealthy()) {
                    reason = "the member is not healthy";
                } else {
                    LockOutcome outcome = lock.release(machine.id());
                    if (outcome instanceof Done) {
                        LOG.info("this machine is back, and others may reboot");
                    }
                    if (!(outcome instanceof Refused refused) || refused.reason() == Reason.NOT_HELD) {
                        return;
                    }
                    reason = refused.text();
                }
            } catch (CommandFailure e) {
                reason = e.lines();
            }
            if (strategy == Strategy.BEST_EFFORT && !machine.runsMember()) {
                return;
            }
            LOG.info("cannot release the reboot lock; retrying: {}", reason);
            time.pass(pause);
            pause = longer(pause);
        }
    }

    private void awaitDue() throws InterruptedException {
        while (!machine.isRebootDue()) {
            time.pass(LOOK);
        }
        LOG.info("this machine needs a reboot");
    }

    private void awaitWindow() throws InterruptedException {
        if (window.isEmpty()) {
            return;
        }
        Duration wait = window.get().wait(time.now());
        if (wait.isPositive()) {
            LOG.info("the reboot waits {} min for its window", wait.toMinutes());
        }
        while (wait.isPositive()) {
            // a clock may be set meanwhile
            time.pass(wait.compareTo(LONGEST) < 0 ? wait : LONGEST);
            wait = window.get().wait(time.now());
        }
    }

    /// Whether this machine has a place; false when it must look at everything again.
    private boolean isTaken() throws CommandFailure, InterruptedException {
        Duration pause = LOOK;
        while (window.isEmpty() || window.get().wait(time.now()).isZero()) {
            String reason;
            try {
                switch (lock.hold(machine.id())) {
                    case Done _ -> {
                        holds = true;
                        return true;
                    }
                    case Refused refused
                    when refused.reason() == Reason.FULL -> reason = refused.text() + ", held by " + holders();
                    case Refused refused -> reason = refused.text();
                }
            } catch (CommandFailure e) {
                reason = e.lines();
            }
            LOG.info("the reboot waits for the cluster: {}", reason);
            // two machines that ask at the same moment both yield, so their retries must drift apart
            time.pass(pause.minusMillis(ThreadLocalRandom.current().nextLong(pause.toMillis() / 2)));
            pause = longer(pause);
        }
        return false;
    }

    private String holders() throws CommandFailure {
        return lock.status() instanceof Done done ? String.join(", ", done.now().holders()) : "others";
    }

    private void warnUsers() throws InterruptedException {
        if (machine.warnUsers("This machine reboots in " + WARNING.toMinutes() + " minutes!")) {
            LOG.info("somebody is logged in, so the reboot is in {} min", WARNING.toMinutes());
            time.pass(WARNING);
        }
    }

    private static Duration longer(Duration pause) {
        Duration twice = pause.multipliedBy(2);
        return twice.compareTo(LONGEST) < 0 ? twice : LONGEST;
    }
}

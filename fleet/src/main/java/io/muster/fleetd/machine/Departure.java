package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.fleet.store.KeyspaceUnavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops the units of a machine that leaves the cluster, and hands over each one when it is down. The units' own
/// stop timeouts limit the wait.
final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    private static final Duration POLL = Duration.ofMillis(200);
    // for stops that never begin: systemd refuses them, or orders them after that of fleet.service
    private static final Duration STALL = Duration.ofSeconds(90);

    private final LocalUnits local;
    private final Systemd systemd;
    private final Reporter reporter;
    private final Steps steps = new Steps();

    Departure(LocalUnits local, Systemd systemd, Reporter reporter) {
        this.local = local;
        this.systemd = systemd;
        this.reporter = reporter;
    }

    /// Returns when all units are down.
    ///
    /// @param handOver takes the units that are down while others are still stopping; empty to publish nothing
    void run(Optional<Consumer<Set<String>>> handOver) throws IOException {
        Set<String> remaining = new TreeSet<>(local.files().keySet());
        for (String unit : remaining) {
            steps.attempt(unit, "stop", () -> local.stop(unit));
        }
        steps.finish();
        Deadline stalled = Deadline.in(STALL);
        while (!remaining.isEmpty() && !stalled.hasPassed()) {
            LockSupport.parkNanos(POLL.toNanos());
            Map<String, Systemd.Activity> up = systemd.up(remaining);
            if (up.values().stream().anyMatch(Systemd.Activity::isStopping)) {
                stalled = Deadline.in(STALL);
            }
            Set<String> down = new TreeSet<>(remaining);
            down.removeAll(up.keySet());
            remaining.removeAll(down);
            for (String unit : down) {
                steps.attempt(unit, "remove", () -> local.remove(unit));
            }
            if (!remaining.isEmpty() && handOver.isPresent()) {
                publish(down, handOver.get());
            }
        }
        remaining.retainAll(local.exclusive());
        for (String unit : remaining) {
            steps.attempt(unit, "kill", () -> systemd.kill(unit));
        }
        steps.attempt("systemd", "reload", local::reload);
        steps.finish();
    }

    private void publish(Set<String> down, Consumer<Set<String>> handOver) throws IOException {
        try {
            handOver.accept(down);
            reporter.report(Map.of());
        } catch (KeyspaceUnavailable e) {
            LOG.debug("handover postponed until all units are down: {}", e.getMessage());
        }
    }
}

package io.muster.fleetd.machine;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the units of a machine that is cut off, before its key expires and they start elsewhere. It runs in its own
/// loop, because the agent may be blocked in a request to the keyspace.
final class Fence {
    static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

    private final BooleanSupplier due;
    private final Presence presence;
    private final LocalUnits local;
    private final Systemd systemd;
    private final Runnable onStop;
    private final Steps steps = new Steps();
    private final Set<String> stopping = new HashSet<>();
    private boolean fencing;

    Fence(BooleanSupplier due, Presence presence, LocalUnits local, Systemd systemd, Runnable onStop) {
        this.due = due;
        this.presence = presence;
        this.local = local;
        this.systemd = systemd;
        this.onStop = onStop;
    }

    Duration round() throws IOException {
        if (!due.getAsBoolean()) {
            fencing = false;
            stopping.clear();
            return INTERVAL;
        }
        if (!fencing) {
            // a daemon that started without the keyspace has not read them yet
            local.read();
            fencing = true;
            LOG.warn("this machine cannot renew its registration: stopping units before other machines take them over");
        }
        // includes units that are already stopping, or that a timer or a dependency started
        Set<String> up = systemd.up(local.exclusive()).keySet();
        stopping.retainAll(up);
        for (String unit : up) {
            if (!stopping.contains(unit) && steps.attempt(unit, "stop", () -> local.stop(unit))) {
                stopping.add(unit);
                onStop.run();
            }
            // repeated, since systemd continues with the next stop command after each kill
            if (presence.isExpiring()) {
                steps.attempt(unit, "kill", () -> systemd.kill(unit));
            }
        }
        steps.finish();
        return INTERVAL;
    }
}

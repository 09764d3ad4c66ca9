package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Detects services that crash soon after their start. With a short `RestartSec=` they look active at every poll.
final class CrashLoops {
    private static final Duration STABLE = Duration.ofSeconds(10);

    private final Systemd systemd;
    private final Map<String, Observation> watched = new HashMap<>();

    private record Observation(long restarts, Deadline stable) {}

    CrashLoops(Systemd systemd) {
        this.systemd = systemd;
    }

    void watch(String unit) {
        if (unit.endsWith(".service")) {
            watched.put(unit, new Observation(0, Deadline.in(STABLE)));
        }
    }

    /// The watched services that were restarted and have not yet run for a while since.
    Set<String> find(Map<String, Systemd.Activity> activities) throws IOException {
        Set<String> crashing = new HashSet<>();
        for (Map.Entry<String, Observation> entry : Map.copyOf(watched).entrySet()) {
            String unit = entry.getKey();
            Systemd.Activity activity = activities.get(unit);
            if (activity == null || !activity.isUp()) {
                watched.remove(unit);
                continue;
            }
            // until the start begins, the counter is that of the previous run
            long restarts =
                    activity.equals(Systemd.Activity.QUEUED) ? entry.getValue().restarts : systemd.restarts(unit);
            if (restarts != entry.getValue().restarts || !activity.active().equals("active")) {
                watched.put(unit, new Observation(restarts, Deadline.in(STABLE)));
            } else if (entry.getValue().stable.hasPassed()) {
                watched.remove(unit);
            }
            if (restarts > 0) {
                crashing.add(unit);
            }
        }
        return crashing;
    }
}

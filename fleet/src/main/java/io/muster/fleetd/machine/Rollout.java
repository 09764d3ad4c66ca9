package io.muster.fleetd.machine;

import io.muster.fleet.store.UnitStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// One machine's view of the replacement of a global unit. Machines take turns in the order of their IDs, and none
/// proceeds while the new version has failed anywhere.
final class Rollout {
    /// How long the new version must run on the other machines. A service is active for a moment even if it crashes.
    static final Duration PROBATION = Duration.ofSeconds(5);

    private final String machine;
    private final String hash;
    private final boolean mayBeInactive;
    // outlives the reports, so that a failed machine that reboots does not resume the rollout
    private final SortedMap<String, String> failures = new TreeMap<>();
    private OptionalLong healthySince = OptionalLong.empty();

    /// Begins to follow the version with this hash.
    ///
    /// @param mayBeInactive whether the new version ends by itself
    Rollout(String machine, String hash, boolean mayBeInactive) {
        this.machine = machine;
        this.hash = hash;
        this.mayBeInactive = mayBeInactive;
    }

    boolean isHalted() {
        return !failures.isEmpty();
    }

    /// Why this machine keeps the old version for now; empty when it is its turn.
    ///
    /// @param statuses what all machines report of the unit
    /// @param nanos a monotonic time
    Optional<String> delay(List<UnitStatus> statuses, long nanos) {
        List<UnitStatus> others = new ArrayList<>();
        for (UnitStatus status : statuses) {
            if (status.machine().equals(machine)) {
                if (status.activeState().equals("failed")) {
                    // there is no working copy to protect
                    return Optional.empty();
                }
            } else if (status.hash().equals(hash)) {
                others.add(status);
                status.failure().ifPresent(failure -> failures.put(status.machine(), failure));
                if (isDone(status)) {
                    failures.remove(status.machine());
                }
            } else if (status.machine().compareTo(machine) < 0) {
                others.add(status);
            }
        }
        Optional<String> obstacle = failures.entrySet().stream()
                .findFirst()
                .map(failure -> "rollout halted by machine " + failure.getKey() + ": " + failure.getValue())
                .or(() -> others.stream()
                        .filter(status -> !isDone(status))
                        .findFirst()
                        .map(status -> "the new version is not running on machine " + status.machine()));
        if (obstacle.isPresent() || others.isEmpty()) {
            healthySince = OptionalLong.empty();
            return obstacle;
        }
        healthySince = OptionalLong.of(healthySince.orElse(nanos));
        return nanos - healthySince.getAsLong() < PROBATION.toNanos()
                ? Optional.of("checking that the new version keeps running")
                : Optional.empty();
    }

    private boolean isDone(UnitStatus status) {
        return status.hash().equals(hash)
                && status.failure().isEmpty()
                && (status.isActive() || (mayBeInactive && !status.isUp()));
    }
}

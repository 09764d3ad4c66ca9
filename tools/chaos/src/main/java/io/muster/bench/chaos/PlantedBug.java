package io.muster.bench.chaos;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The planted bugs of the test itself, which look like bugs of the members. A run must find them, or it could
/// not find real ones either.
enum PlantedBug {
    /// Reads that must be linearizable are local.
    STALE_READS,
    /// A member halts during a fault that does not cause this.
    HALT,
    /// Some keys lack their reported time to live.
    ETERNAL_KEYS,
    /// One byte of a snapshot differs.
    SNAPSHOT_BYTE,
    /// The watch of one member gets no events.
    SILENT_WATCH,
    /// v3 ranges that must be linearizable are serializable.
    STALE_RANGES,
    /// v3 watches miss the first event of some responses.
    SKIPPED_EVENTS,
    /// v3 watches get progress before the events that it covers.
    EARLY_PROGRESS,
    /// A damaged file is never checked.
    UNNOTICED_DAMAGE,
    /// The damaged end of a WAL is cut off like a torn write.
    DAMAGE_AS_TORN_WRITE,
    /// A healthy member stops serving while the leader's disk is sick.
    STUCK_MAJORITY,
    /// Keepalives are dropped while the leader's disk is sick.
    LOST_RENEWALS,
    /// Leadership moves on twice when all disks are slow.
    CIRCLING_LEADER,
    /// The leader's heartbeats do not pass a narrow link.
    LATE_HEARTBEATS,
    /// Keys disappear before their time. For `--recipes`.
    LOST_KEYS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Parses comma-separated names.
    ///
    /// @throws IllegalArgumentException for an unknown name
    static Set<PlantedBug> named(String names) {
        Set<PlantedBug> plants = EnumSet.noneOf(PlantedBug.class);
        for (String name : names.split(",", -1)) {
            plants.add(Arrays.stream(values())
                    .filter(plant -> plant.toString().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("--plant does not take " + name + "; there are "
                            + Arrays.stream(values()).map(PlantedBug::toString).collect(Collectors.joining(", ")))));
        }
        return plants;
    }
}

package io.muster.member.health;

import java.time.Duration;

/// The timing of a member's checks of its data.
///
/// @param scanPause the least pause between two scans of the keys in memory
/// @param atStart whether a starting member waits for the first comparison with the others
public record CheckSettings(Duration scanPause, boolean atStart) {
    public static final CheckSettings DEFAULT = new CheckSettings(Duration.ofSeconds(30), false);

    private static final Duration COMPARE_PAUSE_MAX = Duration.ofSeconds(5);

    /// The pause between two comparisons. They cost next to nothing, so a long `scanPause` does not delay them.
    public Duration comparePause() {
        return scanPause.compareTo(COMPARE_PAUSE_MAX) < 0 ? scanPause : COMPARE_PAUSE_MAX;
    }
}

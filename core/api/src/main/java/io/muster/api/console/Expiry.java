package io.muster.api.console;

import io.muster.keyspace.Node;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// When a key expires. A script counts the time down.
///
/// @param exact the time for programs
/// @param left the seconds left
record Expiry(String exact, long left) {
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    static @Nullable Expiry of(Node node) {
        return node.expiration() == null
                ? null
                : new Expiry(node.expiration().truncatedTo(ChronoUnit.MILLIS).toString(), node.ttlSeconds());
    }

    /// The time left for people, as `span` of the script has it.
    String shown() {
        return span(left);
    }

    static String span(long seconds) {
        if (seconds < 2 * MINUTE) {
            return Math.max(0, seconds) + " s";
        }
        if (seconds < 2 * HOUR) {
            return seconds / MINUTE + " min";
        }
        return seconds < 2 * DAY ? seconds / HOUR + " h" : seconds / DAY + " days";
    }
}

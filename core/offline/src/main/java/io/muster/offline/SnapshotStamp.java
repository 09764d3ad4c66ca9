package io.muster.offline;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/// The moment of a restored state, by which a continuous backup finds it among its own.
///
/// @param time the time stamp of the state's last log entry, to the nanosecond
public record SnapshotStamp(Instant time, boolean hasV3) {
    private static final String V3 = " v3";

    /// Empty for a damaged text.
    public static Optional<SnapshotStamp> parse(String text) {
        try {
            return Optional.of(
                    new SnapshotStamp(Instant.parse(text.replace(V3, "").strip()), text.contains(V3)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// The content of `BackupFile.STAMP`.
    public String toText() {
        return time + (hasV3 ? V3 : "") + "\n";
    }
}

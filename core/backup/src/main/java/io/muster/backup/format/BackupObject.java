package io.muster.backup.format;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A snapshot or a part of the log, as far as a listing describes it. Names sort by [#index].
public sealed interface BackupObject {
    String SNAPSHOTS = "snapshots/";
    String CHANGES = "changes/";
    DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    Pattern NAME = Pattern.compile("(\\d{20})-(\\d{8}T\\d{6}\\.\\d{3}Z)-(?:rev(\\d+)\\.db|from(\\d+)\\.log)(\\.gpg)?");

    /// The Raft index of the last entry that it has.
    long index();

    /// No earlier than that entry, in whole milliseconds.
    Instant time();

    boolean encrypted();

    /// The stored bytes; 0 before the upload.
    long size();

    /// A full snapshot.
    ///
    /// @param revision 0 without v3 data
    record Full(long index, Instant time, long revision, boolean encrypted, long size) implements BackupObject {}

    /// Consecutive log entries.
    ///
    /// @param first the Raft index of the first entry
    record Changes(long index, Instant time, long first, boolean encrypted, long size) implements BackupObject {}

    /// The name below the timeline's folder.
    default String name() {
        String position = sortKey(index()) + "-" + TIME.format(time());
        String plain =
                switch (this) {
                    case Full full -> SNAPSHOTS + position + "-rev" + full.revision() + ".db";
                    case Changes changes -> CHANGES + position + "-from" + changes.first() + ".log";
                };
        return encrypted() ? plain + ".gpg" : plain;
    }

    /// Sorts just before the names with this index.
    static String sortKey(long index) {
        return String.format(Locale.ROOT, "%020d", index);
    }

    static Instant roundUp(Instant time) {
        return time.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    }

    /// Parses a name without its folder; empty for a foreign one.
    static Optional<BackupObject> parse(String name, long size) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            long index = Long.parseLong(parts.group(1));
            Instant time = TIME.parse(parts.group(2), Instant::from);
            boolean encrypted = parts.group(5) != null;
            return Optional.of(
                    parts.group(3) != null
                            ? new Full(index, time, Long.parseLong(parts.group(3)), encrypted, size)
                            : new Changes(index, time, Long.parseLong(parts.group(4)), encrypted, size));
        } catch (NumberFormatException | DateTimeException e) {
            return Optional.empty();
        }
    }
}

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
    Pattern NAME = Pattern.compile("(\\d{20})-(\\d{8}T\\d{6}\\.\\d{3}Z)-"
            + "(?:rev(?<revision>\\d+)(?:-(?<state>[0-9a-f]{16}))?\\.db"
            + "|from(?<first>\\d+)(?:-(?<previous>[0-9a-f]{16})-(?<last>[0-9a-f]{16})-w(?<write>\\d+))?\\.log)"
            + "(?<gpg>\\.gpg)?");

    /// The Raft index of the last entry that it has.
    long index();

    /// That of the entry; 0 in format 1.
    long fingerprint();

    /// No earlier than that entry, in whole milliseconds.
    Instant time();

    boolean encrypted();

    /// The stored bytes; 0 before the upload.
    long size();

    /// A full snapshot.
    ///
    /// @param revision 0 without v3 data
    record Full(long index, Instant time, long revision, boolean encrypted, long size, long fingerprint)
            implements BackupObject {
        /// In format 1.
        public Full(long index, Instant time, long revision, boolean encrypted, long size) {
            this(index, time, revision, encrypted, size, 0);
        }
    }

    /// Consecutive log entries.
    ///
    /// @param first the Raft index of the first entry
    /// @param previous the fingerprint of the entry before it; 0 if it is unknown
    /// @param lastWrite no entry after this index has a [ClientWrite]; 0 if none has
    record Changes(
            long index,
            Instant time,
            long first,
            boolean encrypted,
            long size,
            long previous,
            long fingerprint,
            long lastWrite)
            implements BackupObject {
        /// In format 1.
        public Changes(long index, Instant time, long first, boolean encrypted, long size) {
            this(index, time, first, encrypted, size, 0, 0, index);
        }
    }

    default LogPoint point() {
        return new LogPoint(index(), fingerprint());
    }

    /// The name below the timeline's folder.
    default String name() {
        String position = sortKey(index()) + "-" + TIME.format(time());
        String plain =
                switch (this) {
                    case Full full ->
                        SNAPSHOTS + position + "-rev" + full.revision() + (point().isKnown() ? hex(fingerprint()) : "")
                                + ".db";
                    case Changes changes ->
                        CHANGES + position + "-from" + changes.first()
                                + (point().isKnown()
                                        ? hex(changes.previous()) + hex(fingerprint()) + "-w" + changes.lastWrite()
                                        : "")
                                + ".log";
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
            boolean encrypted = parts.group("gpg") != null;
            if (parts.group("revision") != null) {
                long revision = Long.parseLong(parts.group("revision"));
                return Optional.of(new Full(index, time, revision, encrypted, size, fingerprint(parts, "state")));
            }
            return Optional.of(new Changes(
                    index,
                    time,
                    Long.parseLong(parts.group("first")),
                    encrypted,
                    size,
                    fingerprint(parts, "previous"),
                    fingerprint(parts, "last"),
                    parts.group("write") == null ? index : Long.parseLong(parts.group("write"))));
        } catch (NumberFormatException | DateTimeException e) {
            return Optional.empty();
        }
    }

    private static String hex(long fingerprint) {
        return String.format(Locale.ROOT, "-%016x", fingerprint);
    }

    private static long fingerprint(Matcher parts, String group) {
        return parts.group(group) == null ? 0 : Long.parseUnsignedLong(parts.group(group), 16);
    }
}

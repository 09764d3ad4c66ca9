package io.muster.backup.format;

import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The heads of one timeline, which are never encrypted.
///
/// In format 2, each is a new object. The names sort by descending index and sequence, so one short listing finds
/// the newest among any number, and a stale writer cannot move the end back. Format 1 replaces the object `head`.
public record HeadFolder(ObjectStore store, TimelineId id) {
    private static final int RECENT = 8;
    private static final int LISTED = 500;
    private static final int MAX_BYTES = 4096;
    private static final int ATTEMPTS = 3;
    // Sorts before the names of heads, and after those of hidden files.
    private static final String START = "0";
    private static final Pattern NAME = Pattern.compile("(\\d{20})-\\d{20}-([0-9a-f]{16})-[0-9a-f]{16}");

    /// The end of a timeline.
    ///
    /// @param head empty if it is missing or damaged
    /// @param recent the points of the last few heads of format 2
    public record Latest(Optional<Head> head, List<LogPoint> recent) {
        public static final Latest NONE = new Latest(Optional.empty(), List.of());
    }

    private record Name(String text, LogPoint point) {}

    public Latest latest() throws IOException {
        List<Name> names = new ArrayList<>();
        try {
            return new Latest(Optional.of(newest(names)), points(names));
        } catch (DamagedObject e) {
            return new Latest(Optional.empty(), points(names));
        }
    }

    /// Reads the newest head.
    ///
    /// @throws DamagedObject also if there is none
    Head newest() throws IOException {
        return newest(new ArrayList<>());
    }

    /// The newest head of one of several logs, unless it is missing or damaged.
    ///
    /// @param points where that log's objects end
    Optional<Head> newestAt(Set<LogPoint> points) throws IOException {
        long end = points.stream().mapToLong(LogPoint::index).max().orElse(0);
        Optional<Name> found = store.first(folder(), BackupObject.sortKey(Long.MAX_VALUE - end), LISTED).stream()
                .flatMap(name -> parse(name).stream())
                .filter(name -> points.contains(name.point))
                .findFirst();
        try {
            return found.isEmpty() ? Optional.empty() : Optional.of(Head.read(open(folder() + found.get().text)));
        } catch (DamagedObject e) {
            return Optional.empty();
        }
    }

    /// Whether no head has been written, not even a damaged one.
    public boolean isEmpty() throws IOException {
        try {
            return recentNames().isEmpty() && single().isEmpty();
        } catch (DamagedObject e) {
            return false;
        }
    }

    void put(Head head) throws IOException {
        if (head.isAppendOnly()) {
            String name = folder()
                    + sortKey(head.index(), head.sequence())
                    + String.format(Locale.ROOT, "-%016x-%016x", head.fingerprint(), head.writer());
            AppendOnly.put(store, name, Envelope.bytes(Envelope.FORMAT, name, head::writeTo));
        } else {
            byte[] bytes = Envelope.bytes(Envelope.FIRST_FORMAT, singleName(), head::writeTo);
            store.put(singleName(), out -> out.write(bytes));
        }
    }

    /// Writes an empty `head` of format 2, at which 0.3.0 stops with an error.
    void putMarker() throws IOException {
        AppendOnly.put(store, singleName(), Envelope.bytes(Envelope.FORMAT, singleName(), _ -> {}));
    }

    /// Whether the target accepts a new object at the moment.
    ///
    /// @param unique differs at each call
    public boolean acceptsNewObjects(long unique) {
        String name = folder() + "probe-" + Long.toHexString(unique);
        try {
            AppendOnly.put(store, name, new byte[1]);
        } catch (IOException e) {
            return false;
        }
        try {
            store.delete(name);
        } catch (IOException e) {
            // It stays in a write-once target, where nothing reads it.
        }
        return true;
    }

    /// Deletes all but the last few heads. Stops at the first one that the target keeps.
    public void deleteOld() throws IOException {
        deleteAfter(START);
    }

    /// The same for the heads before an index, and those at it that were written before a time.
    public void deleteBefore(long index, Instant time) throws IOException {
        deleteAfter(sortKey(index, time.toEpochMilli()));
    }

    void deleteAll() throws IOException {
        deleteOld();
        for (Name name : recentNames().reversed()) {
            store.delete(folder() + name.text);
        }
        if (AppendOnly.exists(store, singleName())) {
            store.delete(singleName());
        }
    }

    private void deleteAfter(String bound) throws IOException {
        List<Name> kept = recentNames();
        if (kept.size() < RECENT) {
            return;
        }
        String after = bound.compareTo(kept.getLast().text) > 0 ? bound : kept.getLast().text;
        for (boolean more = true; more; ) {
            List<String> names = store.first(folder(), after, LISTED);
            for (String name : names) {
                if (parse(name).isPresent()) {
                    store.delete(folder() + name);
                }
                after = name;
            }
            more = names.size() == LISTED;
        }
    }

    // A writer may delete a head between the listing and the read.
    private Head newest(List<Name> names) throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<Name> listed = recentNames();
            if (listed.isEmpty()) {
                Optional<Head> single = single();
                if (single.isPresent()) {
                    return single.get();
                }
                // The marker may just have replaced it.
                listed = recentNames();
                if (listed.isEmpty()) {
                    throw new DamagedObject(singleName(), "is missing");
                }
            }
            boolean unchanged = listed.equals(names);
            names.clear();
            names.addAll(listed);
            try {
                return Head.read(open(folder() + listed.getFirst().text));
            } catch (DamagedObject e) {
                if (unchanged || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Optional<Head> single() throws IOException {
        if (!AppendOnly.exists(store, singleName())) {
            return Optional.empty();
        }
        DataInputStream content = open(singleName());
        return content.available() == 0 ? Optional.empty() : Optional.of(Head.read(content));
    }

    private DataInputStream open(String name) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try {
            store.get(name, in -> bytes.write(in.readNBytes(MAX_BYTES)));
        } catch (NoSuchFileException e) {
            throw new DamagedObject(name, "is missing");
        } catch (UnreadableObject e) {
            throw e.isArchived() ? new DamagedObject(name, UnreadableObject.ARCHIVED) : e;
        }
        return Envelope.open(name, bytes.toByteArray());
    }

    private List<Name> recentNames() throws IOException {
        return store.first(folder(), START, RECENT).stream()
                .flatMap(name -> parse(name).stream())
                .toList();
    }

    private static Optional<Name> parse(String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new Name(
                            name,
                            new LogPoint(
                                    Long.MAX_VALUE - Long.parseLong(parts.group(1)),
                                    Long.parseUnsignedLong(parts.group(2), 16))))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static List<LogPoint> points(List<Name> names) {
        return names.stream().map(Name::point).distinct().toList();
    }

    private static String sortKey(long index, long sequence) {
        return BackupObject.sortKey(Long.MAX_VALUE - index) + "-" + BackupObject.sortKey(Long.MAX_VALUE - sequence);
    }

    private String folder() {
        return id.folder() + "/heads/";
    }

    private String singleName() {
        return id.folder() + "/head";
    }
}

package io.muster.backup.upload;

import io.muster.backup.format.LogPoint;
import io.muster.backup.upload.OwnLog.Relation;
import io.muster.consensus.Operation;
import io.muster.storage.BackupFile;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Remembers the entries at which a timeline may end, so that the member can still prove that it has them after it has
/// pruned its log: the last head that it has seen, the entries that followed when the target began to fail,
/// and those from [PeerProofs].
///
/// Only the file has them, because the storage deletes that when the log is replaced by another member's, which may be
/// from another fork. A damaged line matches no entry. For one thread.
final class PrunedPoints {
    // More than a cluster writes between two heads.
    private static final int MAX_FOLLOWING = 50_000;
    private static final int MAX_POINTS = 2 * MAX_FOLLOWING;
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\p{XDigit}{1,16})");

    private final BackupSource source;
    private final OwnLog log;

    PrunedPoints(BackupSource source, OwnLog log) {
        this.source = source;
        this.log = log;
    }

    /// Fingerprints by Raft index.
    NavigableMap<Long, Long> read() throws IOException {
        NavigableMap<Long, Long> points = new TreeMap<>();
        source.log().read(BackupFile.PROOFS).orElse("").lines().forEach(line -> {
            Matcher point = LINE.matcher(line);
            if (point.matches()) {
                points.put(Long.parseLong(point.group(1)), Long.parseUnsignedLong(point.group(2), 16));
            }
        });
        return points;
    }

    /// The index of the first one; the highest possible if there is none.
    long firstIndex() throws IOException {
        String text = source.log().read(BackupFile.PROOFS).orElse("");
        Matcher first = LINE.matcher(text);
        return first.lookingAt() ? Long.parseLong(first.group(1)) : Long.MAX_VALUE;
    }

    /// Adds entries that precede an anchor, if the log has that. Returns whether any was new.
    boolean add(List<LogPoint> earlier, LogPoint anchor) throws IOException {
        if (!anchor.isKnown() || log.relationTo(anchor) != Relation.CONTAINED) {
            return false;
        }
        NavigableMap<Long, Long> before = read();
        NavigableMap<Long, Long> points = new TreeMap<>(before);
        earlier.forEach(point -> points.put(point.index(), point.fingerprint()));
        while (points.size() > MAX_POINTS) {
            points.pollLastEntry();
        }
        if (points.equals(before)) {
            return false;
        }
        save(points, anchor);
        return true;
    }

    /// Adds a head that the log contains.
    ///
    /// @param neededThrough the target has all that the points after this index can prove
    void saw(LogPoint head, long neededThrough) throws IOException {
        NavigableMap<Long, Long> before = read();
        NavigableMap<Long, Long> points = new TreeMap<>(before.headMap(neededThrough, true));
        points.put(head.index(), head.fingerprint());
        if (!points.equals(before) && points.size() <= MAX_POINTS) {
            save(points, head);
        }
    }

    /// Adds the entries after the last known one, of which the target may have some.
    void addFollowing() throws IOException {
        // In this order, nothing is added to the points of a log that is replaced meanwhile.
        long firstIndex = source.log().firstIndex();
        NavigableMap<Long, Long> points = read();
        long next = Math.max(firstIndex, points.isEmpty() ? 0 : points.lastKey() + 1);
        long through = Math.min(source.member().status().index(), next + MAX_FOLLOWING - 1 - points.size());
        Optional<LogPoint> last = Optional.empty();
        while (next <= through && next >= source.log().firstIndex()) {
            List<Operation> entries = log.read(next, through);
            for (Operation entry : entries) {
                LogPoint point = LogPoint.of(next++, entry);
                if (point.isKnown()) {
                    points.put(point.index(), point.fingerprint());
                    last = Optional.of(point);
                }
            }
        }
        if (last.isPresent()) {
            save(points, last.get());
        }
    }

    private void save(NavigableMap<Long, Long> points, LogPoint newest) throws IOException {
        source.log()
                .save(
                        BackupFile.PROOFS,
                        points.entrySet().stream()
                                .map(point -> point.getKey() + " " + Long.toHexString(point.getValue()) + "\n")
                                .collect(Collectors.joining()));
        // The log may have been replaced since the file was read.
        if (log.relationTo(newest) != Relation.CONTAINED) {
            source.log().save(BackupFile.PROOFS, "");
        }
    }
}

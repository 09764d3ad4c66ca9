package io.muster.keyspace.server.log;

import io.muster.keyspace.server.log.Disk.OpenFile;
import io.muster.keyspace.server.log.WriteAheadLog.ClosedSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The reader of the log when a member starts. It cuts off a torn end, rejects a log with damage before that,
/// and makes the recovered records durable. It does not read segments that no recovery needs.
final class LogReader {
    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
    private static final String SUFFIX = ".log";

    private final MemberPaths files;
    private final Disk disk;
    private final List<LogRecord.Entry> entries = new ArrayList<>();
    private final List<ClosedSegment> closed = new ArrayList<>();
    private final long snapshotIndex;
    private final long unneededThrough;
    private LogRecord.Vote vote = new LogRecord.Vote(0, 0);
    private long committed;
    private long lastIndex;
    private long highestIndex;
    private boolean begun;

    private LogReader(MemberPaths files, Disk disk, long snapshotIndex, long unneededThrough) {
        this.files = files;
        this.disk = disk;
        this.snapshotIndex = snapshotIndex;
        this.unneededThrough = unneededThrough;
    }

    /// The content of the log.
    ///
    /// @param entries the entries after the snapshot, without a gap
    /// @param committed the index up to which entries are known to be committed
    /// @param tail the segment to continue with; null when there is none
    record Contents(
            LogRecord.Vote vote,
            List<LogRecord.Entry> entries,
            long committed,
            long lastIndex,
            List<ClosedSegment> closed,
            @Nullable Tail tail,
            long nextSequence) {
        /// Whether there is no log yet.
        boolean isNothing() {
            return tail == null && closed.isEmpty();
        }
    }

    /// The newest segment, open, with the position of its next record.
    record Tail(OpenFile file, long sequence, int end) {}

    /// A segment that was read.
    private record Scanned(Path path, long sequence, OpenFile file, SegmentScan scan) {
        /// The index up to which all entries are in earlier segments; beyond all indices when the segment
        /// does not tell.
        long endsBefore() {
            return scan.records().stream()
                    .filter(LogRecord.Entry.class::isInstance)
                    .mapToLong(record -> ((LogRecord.Entry) record).index() - 1)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }
    }

    /// Reads the segments that a recovery needs, from the newest one backwards.
    ///
    /// @param snapshotIndex the last entry of the snapshot to start from; 0 when there is none
    /// @param unneededThrough the last entry that no recovery needs
    /// @throws UnusableDataDir when the log is damaged or does not reach from the snapshot to its end
    static Contents read(MemberPaths files, Disk disk, long snapshotIndex, long unneededThrough) throws IOException {
        return new LogReader(files, disk, snapshotIndex, unneededThrough).readSegments();
    }

    private Contents readSegments() throws IOException {
        Path directory = files.wal();
        List<Path> paths = disk.list(directory).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(directory::resolve)
                .toList();
        Deque<Scanned> read = new ArrayDeque<>();
        int left = paths.size();
        long newestSequence = left == 0 ? 0 : sequenceOf(paths.getLast());
        long nextSequence = newestSequence + 1;
        if (paths.isEmpty()) {
            checkIsNotAll(0, 0);
        }
        while (left > 0 && (read.isEmpty() || read.element().endsBefore() > unneededThrough)) {
            boolean newest = left == paths.size();
            left--;
            Path path = paths.get(left);
            checkIsNext(path, read.peek());
            OpenFile file = disk.open(path);
            SegmentScan scan = scan(path, file, newest);
            if (newest && scan.records().isEmpty()) {
                // created, but the process ended before any record in it was durable
                file.close();
                checkIsNotAll(left, newestSequence);
                disk.delete(path);
                nextSequence--;
            } else {
                read.push(new Scanned(path, sequenceOf(path), file, scan));
            }
        }
        paths.subList(0, left).forEach(path -> closed.add(new ClosedSegment(path, unneededThrough)));
        Tail tail = null;
        for (Scanned segment : read) {
            replay(segment.path(), segment.scan(), segment.sequence());
            if (segment.sequence() == newestSequence) {
                tail = new Tail(
                        segment.file(), segment.sequence(), segment.scan().end());
            } else {
                segment.file().close();
                closed.add(new ClosedSegment(segment.path(), highestIndex));
            }
        }
        checkReaches(directory);
        return new Contents(vote, entries, committed, lastIndex, closed, tail, nextSequence);
    }

    // The previous segment is kept until the next one has a record, and a snapshot never exists without a
    // log.
    private void checkIsNotAll(int others, long newestSequence) {
        if (others == 0 && (snapshotIndex > 0 || newestSequence > 1)) {
            throw new UnusableDataDir("the log in " + files.wal() + " is gone, though the member had one: mount its"
                    + " disk, name its directory with --wal-dir, or restore it; or remove the data directory and let"
                    + " the member join again");
        }
    }

    private void checkIsNext(Path path, @Nullable Scanned newer) {
        if (newer != null && sequenceOf(path) != newer.sequence() - 1) {
            throw new UnusableDataDir("log file " + files.wal().resolve(WriteAheadLog.segmentName(newer.sequence() - 1))
                    + " is missing, but older ones exist; restore it, or remove the data directory and let the"
                    + " member join again");
        }
    }

    private SegmentScan scan(Path path, OpenFile file, boolean last) throws IOException {
        // Not on the heap, which the entries may nearly fill already.
        ByteBuffer bytes = ByteBuffer.allocateDirect(Math.toIntExact(file.size()));
        file.read(bytes, 0);
        SegmentScan scan = SegmentScan.read(path, bytes.flip(), last, snapshotIndex);
        if (last && !scan.records().isEmpty()) {
            makeDurable(path, file, bytes, scan);
        }
        return scan;
    }

    // A process may be killed, or halt because it could not force its last batch. That batch is then in the
    // system's cache, where this process reads it, but perhaps not on the disk. After a failed force, the
    // system would not write it again, and the next force would report success. So the batch is written
    // again. All earlier batches had been forced.
    private static void makeDurable(Path path, OpenFile file, ByteBuffer bytes, SegmentScan scan) throws IOException {
        int begin = scan.lastBatch();
        file.write(bytes.slice(begin, scan.end() - begin), begin);
        if (scan.torn()) {
            LOG.warn("log file {} ends with an unfinished write, which is ignored from offset {}", path, scan.end());
            file.clearFrom(scan.end());
        }
        file.force();
    }

    private void replay(Path path, SegmentScan scan, long sequence) {
        if (scan.records().isEmpty() || !(scan.records().getFirst() instanceof LogRecord.Head head)) {
            throw new UnusableDataDir("log file " + path + " has an invalid header; restore it, or remove the data"
                    + " directory and let the member join again");
        }
        checkHead(path, head, sequence);
        for (LogRecord record : scan.records()) {
            switch (record) {
                case LogRecord.Head _ -> {}
                case LogRecord.Vote newest -> vote = newest;
                case LogRecord.Entry entry -> append(path, entry);
                case LogRecord.Committed newest -> committed = newest.index();
                case LogRecord.Truncated truncated -> truncate(truncated.fromIndex());
                case LogRecord.Replaced replaced -> replace(path, replaced.index());
            }
        }
    }

    private void checkHead(Path path, LogRecord.Head head, long sequence) {
        if (head.format() != RecordCodec.FORMAT) {
            throw new UnusableDataDir("log file " + path + " has format " + head.format()
                    + "; this release reads format " + RecordCodec.FORMAT);
        }
        MemberIdentity identity = files.identity();
        if (head.clusterId() != identity.clusterId() || head.memberId() != identity.memberId()) {
            throw new UnusableDataDir("log file " + path + " belongs to member " + Long.toHexString(head.memberId())
                    + " of cluster " + Long.toHexString(head.clusterId()) + ", the data directory to member "
                    + Long.toHexString(identity.memberId()) + " of cluster "
                    + Long.toHexString(identity.clusterId()) + "; give each member its own --wal-dir");
        }
        if (head.sequence() != sequence) {
            throw new UnusableDataDir(
                    "log file " + path + " was renamed: it is number " + Long.toHexString(head.sequence()));
        }
    }

    private void append(Path path, LogRecord.Entry entry) {
        if (begun && entry.index() != lastIndex + 1) {
            throw new UnusableDataDir("log file " + path + " has entry " + entry.index() + " right after entry "
                    + lastIndex + "; restore the log, or remove the data directory and let the member join again");
        }
        begun = true;
        lastIndex = entry.index();
        highestIndex = Math.max(highestIndex, lastIndex);
        if (entry.index() > snapshotIndex) {
            entries.add(entry);
        }
    }

    private void truncate(long fromIndex) {
        lastIndex = fromIndex - 1;
        while (!entries.isEmpty() && entries.getLast().index() >= fromIndex) {
            entries.removeLast();
        }
    }

    private void replace(Path path, long index) {
        if (index > snapshotIndex) {
            throw new UnusableDataDir("log file " + path + " continues from a snapshot at entry " + index
                    + " that is missing or damaged in " + files.snap()
                    + "; restore it, or remove the data directory and let the member join again");
        }
        // The next record need not be the following entry: some kept entries may be in a segment that is not
        // read.
        lastIndex = Math.max(lastIndex, index);
        highestIndex = Math.max(highestIndex, lastIndex);
    }

    private void checkReaches(Path directory) {
        if (!entries.isEmpty() && entries.getFirst().index() != snapshotIndex + 1) {
            throw new UnusableDataDir("the log in " + directory + " begins with entry "
                    + entries.getFirst().index() + ", but the newest sound snapshot ends with entry " + snapshotIndex
                    + "; restore what is missing, or remove the data directory and let the member join again");
        }
    }

    private static long sequenceOf(Path path) {
        String name = path.getFileName().toString();
        try {
            return Long.parseUnsignedLong(name.substring(0, name.length() - SUFFIX.length()), 16);
        } catch (NumberFormatException e) {
            throw new UnusableDataDir("log directory holds " + path + ", which is not a log file; move it away", e);
        }
    }
}

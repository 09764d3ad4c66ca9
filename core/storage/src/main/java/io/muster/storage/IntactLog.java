package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The undamaged WAL of a stopped member, read without the state that it continues. It proves what the
/// member has promised to others: its vote, and the end of the log that it may have acknowledged.
public final class IntactLog {
    private final Disk disk;
    private final EntryIndex places = new EntryIndex(0);
    // The term of the entries from each index on.
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private long lastIndex;
    private LogRecord.Vote vote = new LogRecord.Vote(0, 0);
    private LogPosition end = LogPosition.NONE;

    private IntactLog(Disk disk) {
        this.disk = disk;
    }

    /// Reads the segments that a start needs.
    ///
    /// @return empty if they are damaged, or the member has already lost an earlier log without knowing its end
    public static Optional<IntactLog> read(MemberFiles files, Disk disk) throws IOException {
        IntactLog log = new IntactLog(disk);
        SnapshotDirectory snapshots = SnapshotDirectory.open(files, disk);
        try {
            LogReader.visit(files, disk, snapshots.unneededThrough(), log::add);
        } catch (DamagedData _) {
            return Optional.empty();
        }
        Optional<LogPosition> former =
                files.isLacking() ? Storage.formerEnd(files, log.vote) : Optional.of(LogPosition.NONE);
        if (former.isEmpty()) {
            return Optional.empty();
        }
        log.places.flushed();
        LogPosition known = snapshots
                .newest()
                .map(found -> new LogPosition(found.meta().term(), found.meta().index()))
                .orElse(LogPosition.NONE)
                .max(former.get());
        return log.at(log.lastIndex).map(last -> {
            log.end = last.max(known);
            return log;
        });
    }

    /// The most current position that the member's log has had, as far as Raft relies on it.
    public LogPosition end() {
        return end;
    }

    LogRecord.Vote vote() {
        return vote;
    }

    /// The position of an entry; empty if the WAL does not show its term.
    public Optional<LogPosition> at(long index) {
        Map.Entry<Long, Long> run = terms.floorEntry(index);
        return run == null || index > lastIndex
                ? Optional.empty()
                : Optional.of(new LogPosition(run.getValue(), index));
    }

    /// The entries that follow a position, at least one and otherwise up to this size; none unless this log
    /// has both that position and its end.
    public List<LogRecord.Entry> after(LogPosition position, int maxBytes) throws IOException {
        boolean continues = at(position.index()).equals(Optional.of(position))
                && at(lastIndex).equals(Optional.of(end))
                && places.find(position.index() + 1) != null;
        return continues
                ? new EntryReader(disk, places, position.index() + 1, maxBytes).readThrough(lastIndex)
                : List.of();
    }

    private void add(LogRecord record, Path segment, int start, int stop) {
        places.add(record, segment, start, stop);
        switch (record) {
            case LogRecord.Head head -> {
                if (head.sequence() == 1) {
                    terms.put(0L, 0L);
                }
            }
            case LogRecord.Vote newest -> vote = newest;
            case LogRecord.Entry entry -> {
                endAt(entry.index() - 1);
                if (terms.isEmpty() || terms.lastEntry().getValue() != entry.term()) {
                    terms.put(entry.index(), entry.term());
                }
                lastIndex = entry.index();
            }
            case LogRecord.Truncated truncated -> endAt(truncated.fromIndex() - 1);
            case LogRecord.Replaced(long index, long term) -> {
                terms.headMap(index).clear();
                terms.put(index, term);
                lastIndex = Math.max(lastIndex, index);
            }
            case LogRecord.Committed _ -> {}
        }
    }

    private void endAt(long index) {
        terms.tailMap(index, false).clear();
        lastIndex = index;
    }
}

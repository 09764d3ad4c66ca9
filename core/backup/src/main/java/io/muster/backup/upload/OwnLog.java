package io.muster.backup.upload;

import io.muster.backup.format.ClientWrite;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.StateCheck;
import io.muster.consensus.Operation;
import io.muster.member.replica.AppliedState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// The member's log, as far as it is applied, and how it relates to what the target has. For one thread.
final class OwnLog {
    private static final int OBJECT_BYTES = 2 << 20;
    private static final int SEARCHED_ENTRIES = 256;
    // An applied entry may not be flushed yet. One that stays unreadable is damaged.
    private static final int MAX_FAILED_READS = 30;

    /// How the log relates to a point.
    enum Relation {
        CONTAINED,
        /// The log has another entry there.
        DIFFERENT,
        /// The member has not applied that index. After [BackupSource#catchUp], it is from another log.
        AHEAD,
        /// The log no longer reaches back, so nothing can be proved.
        PRUNED,
        /// The entry cannot be read at the moment.
        UNREADABLE
    }

    /// The member's last applied batch, and the state after it.
    record Position(LogPoint point, StateCheck check) {}

    private final BackupSource source;
    private long applied;
    // Saves reading the head's entry several times in a round.
    private LogPoint contained = new LogPoint(0, 0);
    private long failedIndex;
    private int failedReads;

    OwnLog(BackupSource source) {
        this.source = source;
    }

    Position position() throws IOException, InterruptedException {
        try (AppliedState state = source.log().state()) {
            return new Position(pointOf(state), StateCheck.of(state));
        }
    }

    /// The last batch of a state. It is unknown if the member has loaded a snapshot, and the log has none.
    LogPoint pointOf(AppliedState state) throws IOException {
        applied = Math.max(applied, state.index());
        LogPoint last = new LogPoint(state.index(), state.fingerprint());
        return last.isKnown() || isDamaged() ? last : lastBatch(state.index()).orElse(last);
    }

    /// The last batch up to an applied entry.
    Optional<LogPoint> lastBatch(long through) throws IOException {
        return searchBack(through, OwnLog::lastBatchOf);
    }

    /// An unknown fingerprint, which only format 1 has, matches any entry.
    Relation relationTo(LogPoint point) {
        if (point.index() > Math.max(applied, source.member().status().index())) {
            return Relation.AHEAD;
        }
        if (point.index() + (point.isKnown() ? 0 : 1) < source.log().firstIndex()) {
            return Relation.PRUNED;
        }
        try {
            if (point.isKnown()
                    && !point.equals(contained)
                    && !pointAt(point.index()).equals(point)) {
                return Relation.DIFFERENT;
            }
            contained = point;
            return Relation.CONTAINED;
        } catch (IOException e) {
            return isDamaged() ? Relation.PRUNED : Relation.UNREADABLE;
        }
    }

    LogPoint pointAt(long index) throws IOException {
        return LogPoint.of(index, read(index, index).getFirst());
    }

    /// The entries for one object. They end with a batch, because only that tells one log from another.
    ///
    /// @param through a batch
    List<Operation> readPart(long from, long through) throws IOException {
        List<Operation> entries = new ArrayList<>();
        while (from + entries.size() <= through) {
            entries.addAll(read(from + entries.size(), through));
            Optional<LogPoint> last = lastBatchOf(from, entries);
            if (last.isPresent()) {
                return entries.subList(0, (int) (last.get().index() - from + 1));
            }
        }
        return entries;
    }

    /// The last client write up to an entry.
    ///
    /// @param time no earlier than that entry
    ClientWrite lastWrite(long through, Instant time) {
        try {
            return searchBack(through, ClientWrite::lastOf)
                    .orElseGet(() -> ClientWrite.noLaterThan(
                            Math.min(through, source.log().firstIndex() - 1), time));
        } catch (IOException e) {
            return ClientWrite.noLaterThan(through, time);
        }
    }

    /// The same, with the help of an earlier head that the log contains.
    ClientWrite lastWrite(long through, Instant time, Head earlier) {
        ClientWrite found = lastWrite(through, time);
        return found.index() <= earlier.index() && earlier.lastWrite().index() < found.index()
                ? earlier.lastWrite()
                : found;
    }

    /// Whether the same read has failed so often that waiting will not help.
    boolean isDamaged() {
        return failedReads >= MAX_FAILED_READS;
    }

    /// Call once the damaged entries are no longer needed.
    void forgetFailures() {
        failedReads = 0;
    }

    private <T> Optional<T> searchBack(long through, BiFunction<Long, List<Operation>, Optional<T>> lastOf)
            throws IOException {
        for (long end = through; end >= source.log().firstIndex(); end -= SEARCHED_ENTRIES) {
            Optional<T> found = Optional.empty();
            for (long from = Math.max(source.log().firstIndex(), end - SEARCHED_ENTRIES + 1); from <= end; ) {
                List<Operation> entries = read(from, end);
                Optional<T> later = lastOf.apply(from, entries);
                found = later.isPresent() ? later : found;
                from += entries.size();
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<LogPoint> lastBatchOf(long firstIndex, List<Operation> entries) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i) instanceof Operation.Batch batch) {
                return Optional.of(LogPoint.of(firstIndex + i, batch));
            }
        }
        return Optional.empty();
    }

    /// The entry `from`, and as many more as fit an object.
    List<Operation> read(long from, long through) throws IOException {
        try {
            List<Operation> entries = source.log().read(from, through, OBJECT_BYTES).stream()
                    .map(entry -> Operation.decode(entry.payload()))
                    .toList();
            if (from == failedIndex) {
                failedReads = 0;
            }
            return entries;
        } catch (IOException e) {
            failedReads = from == failedIndex ? failedReads + 1 : 1;
            failedIndex = from;
            throw e;
        }
    }
}

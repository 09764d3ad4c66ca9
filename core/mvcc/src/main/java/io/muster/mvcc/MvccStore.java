package io.muster.mvcc;

import com.google.protobuf.Message;
import io.muster.common.os.HeapShare;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.LeaseEnds;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.kv.Purger;
import io.muster.mvcc.kv.RangeCounts;
import io.muster.mvcc.kv.SortMemory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The v3 state of one member. One thread applies commands and compacts; any thread may take a [#view].
///
/// If the backend throws, [#apply] and [#purge] have no visible effect and may be repeated.
public final class MvccStore {
    private static final int MAX_UNWRITTEN_BYTES = 8 << 20;

    private final Backend backend;
    private final long maxUnwrittenBytes;
    private final RecentKeys tables;
    private final UndoLog undo;
    private final Purger purger;
    private final RangeCounts counts = new RangeCounts();
    private final SortMemory sortBytes = new SortMemory(HeapShare.V3_SORTS.bytes());
    private StoredState stored;

    /// The number of the write that completed `stored`.
    private long storedWrite;

    /// A compaction revision after which the backend has all history.
    private long purged;

    private volatile MvccState state;

    /// What readers see while the backend may be ahead of `stored`.
    private @Nullable StoreView beforeEntry;

    /// Opens the store, and rolls back an entry that a crash interrupted.
    ///
    /// @throws IllegalStateException if the backend has an unknown format
    public MvccStore(Backend backend) {
        this(backend, MAX_UNWRITTEN_BYTES);
    }

    MvccStore(Backend backend, long maxUnwrittenBytes) {
        StoredState.requireKnownFormat(backend);
        this.backend = backend;
        this.maxUnwrittenBytes = maxUnwrittenBytes;
        this.tables = new RecentKeys(backend);
        this.undo = new UndoLog(tables);
        undo.rollBack(0);
        this.purger = new Purger(backend);
        this.stored = StoredState.load(backend);
        this.storedWrite = tables.writes();
        this.purged = stored.totals().compactRevision();
        this.state = stored.summary();
    }

    /// The Raft index of the last applied entry; 0 for an empty store.
    public long appliedIndex() {
        return state.appliedIndex();
    }

    /// Applies a log entry by [EntryRules#FIRST].
    public Applied apply(long raftIndex, Instant time, List<V3Command> commands) {
        return apply(raftIndex, time, commands, EntryRules.FIRST, EventDetail.PREVIOUS);
    }

    /// Applies the commands of a log entry, and writes their changes and the index together.
    ///
    /// @param time the entry's timestamp
    /// @param events what [Applied#revisions] must have
    public Applied apply(long raftIndex, Instant time, List<V3Command> commands, EntryRules rules, EventDetail events) {
        return apply(raftIndex, time, commands, rules, events, 0, LeaseEnds.NONE, () -> {});
    }

    /// Applies a log entry that begins with [#continueAt]. A crash leaves both or neither.
    ///
    /// @param progress runs after about every thousand rows that the entry reads
    public Applied apply(
            long raftIndex,
            Instant time,
            List<V3Command> commands,
            EntryRules rules,
            EventDetail events,
            long leastRevision,
            LeaseEnds ends,
            Runnable progress) {
        StoredState after = beginEntry();
        try {
            undo.rollBack(0);
            var entry = new EntryApplier(
                    skipped(after, leastRevision),
                    new EntryChanges(EntryProgress.reporting(tables, progress), undo, maxUnwrittenBytes),
                    time,
                    rules,
                    events,
                    ends);
            List<Result<Message>> results = new ArrayList<>(commands.size());
            for (V3Command command : commands) {
                results.add(entry.apply(command));
            }
            after = entry.commit(raftIndex);
            purger.countPuts(entry.puts());
            return new Applied(results, entry.revisions(), entry.incomplete());
        } finally {
            if (undo.parts() == 0) {
                endEntry(after);
            }
        }
    }

    /// Skips to a revision and compacts the history before it, so that clients notice a restore. Does nothing if the
    /// store has reached that revision.
    public void continueAt(long revision) {
        if (revision <= state.revision()) {
            return;
        }
        StoredState after = beginEntry();
        try {
            undo.rollBack(0);
            StoredState skipped = skipped(after, revision);
            tables.write(List.of(skipped.row()));
            after = skipped;
        } finally {
            if (undo.parts() == 0) {
                endEntry(after);
            }
        }
    }

    /// Deletes one [Purger] step of compacted history. No read, hash or quota decision depends on its progress.
    ///
    /// @return whether more is left
    public boolean purge() {
        markPurged(stored.totals().compactRevision());
        return purger.step(stored.totals());
    }

    /// See [Purger#garbageBytes].
    public long garbageBytes() {
        return purger.garbageBytes(stored.totals());
    }

    /// See [Purger#reclaimed].
    public void reclaimed(long bytes) {
        purger.reclaimed(stored.totals(), bytes);
    }

    /// The state after the last applied entry. Close it soon.
    public synchronized MvccView view() {
        return beforeEntry == null ? newView() : beforeEntry.share();
    }

    /// Answers a range as a [#view] would, but without I/O; null if that is not possible. The result has at most one
    /// small key.
    public @Nullable Result<RangeResponse> cachedRange(RangeRequest request, Identity identity) {
        if (!request.getRangeEnd().isEmpty()) {
            return null;
        }
        StoredState current;
        TableReader cache;
        synchronized (this) {
            current = stored;
            cache = tables.over(NoDisk.INSTANCE, storedWrite);
        }
        try {
            return StoreView.range(current, cache, request, identity, ResponseMemory.UNLIMITED, counts);
        } catch (NoDisk.Needed _) {
            return null;
        }
    }

    /// The numbers, alarms and users after the last applied entry, without I/O.
    public MvccState state() {
        return state;
    }

    private StoredState skipped(StoredState from, long revision) {
        if (revision <= from.totals().revision()) {
            return from;
        }
        // No watch may continue across the gap.
        markPurged(revision);
        return from.with(from.totals().continuedAt(revision));
    }

    private synchronized void markPurged(long revision) {
        purged = Math.max(purged, revision);
    }

    private synchronized StoreView newView() {
        Backend.View snapshot = backend.view();
        return new StoreView(snapshot, tables.over(snapshot, storedWrite), stored, purged, counts, sortBytes);
    }

    private synchronized StoredState beginEntry() {
        if (beforeEntry == null) {
            beforeEntry = newView();
        }
        return stored;
    }

    private synchronized void endEntry(StoredState after) {
        stored = after;
        storedWrite = tables.writes();
        state = after.summary();
        if (beforeEntry != null) {
            beforeEntry.close();
            beforeEntry = null;
        }
    }
}

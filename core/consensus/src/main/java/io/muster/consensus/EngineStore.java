package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.muster.storage.LogRecord;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import io.muster.storage.WriteAheadLog;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The engine's store on disk.
///
/// After a failed write, the engine stops its node but leaves the process running. So the member halts at the first
/// fault of any kind, before control returns to the engine.
final class EngineStore implements RaftStore {
    private final Storage storage;
    private final Consumer<Throwable> halt;
    private final LongSupplier applied;
    private final DiskWait wait;
    private long loggedApplied;
    private long firstUnflushed = Long.MAX_VALUE;
    private volatile long lastEntry;

    /// @param applied the Raft index up to which entries are applied
    EngineStore(Storage storage, DiskWait wait, Consumer<Throwable> halt, LongSupplier applied) {
        this.wait = wait;
        this.applied = applied;
        this.storage = storage;
        this.halt = halt;
    }

    private interface DiskTask {
        void run(WriteAheadLog log) throws IOException;
    }

    private void onDisk(DiskTask task) {
        try {
            WriteAheadLog log = storage.log();
            long syncs = log.syncs();
            wait.begin();
            task.run(log);
            wait.end(log.syncs() - syncs);
        } catch (Throwable fault) {
            halt.accept(fault);
            throw new IllegalStateException("halted", fault);
        }
    }

    // The data directory's identity names the founders before the engine starts. Whether this member votes
    // follows from the log and its snapshot, see [EngineRestore].
    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
        onDisk(_ -> {
            long self = storage.identity().memberId();
            if (MemberEndpoint.idOf(state.getLocalEndpoint()) != self) {
                throw new IllegalStateException(
                        "the engine takes member " + Long.toHexString(self) + " for " + state.getLocalEndpoint());
            }
        });
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
        onDisk(_ -> {
            if (!Set.copyOf(storage.identity().founders())
                    .equals(new HashSet<>(SnapshotMarks.ids(members.getMembers())))) {
                throw new IllegalStateException("the engine takes " + members.getMembers() + " for the founders");
            }
        });
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        onDisk(log -> {
            RaftEndpoint votedFor = state.getVotedFor();
            LogRecord.Vote vote =
                    new LogRecord.Vote(state.getTerm(), votedFor == null ? 0 : MemberEndpoint.idOf(votedFor));
            if (!vote.equals(log.vote())) {
                log.append(vote);
                log.flush();
            }
        });
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        onDisk(log -> {
            for (LogEntry entry : entries) {
                firstUnflushed = Math.min(firstUnflushed, entry.getIndex());
                byte[] operation = ((Operation) entry.getOperation()).encoded();
                log.append(new LogRecord.Entry(entry.getIndex(), entry.getTerm(), operation));
                lastEntry = entry.getIndex();
            }
        });
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        onDisk(log -> log.append(new LogRecord.Truncated(index)));
        lastEntry = index - 1;
    }

    /// Sets the end of the log that the engine has recovered.
    void recoveredThrough(long index) {
        lastEntry = index;
    }

    /// The index of the last entry that the engine has stored. A snapshot may end later. May be called from any thread.
    long lastEntry() {
        return lastEntry;
    }

    // The log before a snapshot can only go once the snapshot is durable. The storage takes care of that.
    @Override
    public void truncateLogEntriesUntil(long index) {}

    // The engine's snapshots have no chunks, see [SnapshotMarks].
    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {}

    @Override
    public void deleteSnapshotChunks(long index, int count) {}

    /// Records that a durable snapshot from another member replaces the log up to its index.
    void replaced(SnapshotMeta snapshot) {
        onDisk(log -> {
            log.append(new LogRecord.Replaced(snapshot.index(), snapshot.term()));
            storage.forgetPrunedEntries();
            log.flush();
        });
    }

    /// The index up to which entries are both applied and flushed.
    long flushedApplied() {
        return loggedApplied;
    }

    @Override
    public void flush() {
        onDisk(log -> {
            long index = applied.getAsLong();
            if (index > loggedApplied) {
                loggedApplied = index;
                log.append(new LogRecord.Committed(index));
            }
            log.flush();
            firstUnflushed = Long.MAX_VALUE;
        });
    }

    /// Measures an fsync, by repeating the record of the applied index.
    void probe() {
        if (loggedApplied > 0 && hasRoomFor(0, 1)) {
            onDisk(log -> {
                log.append(new LogRecord.Committed(loggedApplied));
                log.flush();
            });
        }
    }

    /// Flushes unless this entry is durable. A leader may apply an entry before its own log has it on disk.
    void flushThrough(long index) {
        if (index >= firstUnflushed) {
            flush();
        }
    }

    /// Flushes unless the log has the applied index, or no room for it.
    void flushApplied() {
        if (applied.getAsLong() > loggedApplied && hasRoomFor(0, 1)) {
            flush();
        }
    }

    /// Saves whether this member lacks a log that other members have.
    void setLacking(boolean lacking) {
        onDisk(_ -> storage.setLacking(lacking));
    }

    /// Saves that this member has had no log before the one that it lacks.
    void setFirstStart() {
        onDisk(_ -> storage.setFirstStart());
    }

    /// Whether entries can be appended without running out of disk space.
    ///
    /// @param bytes their total size
    boolean hasRoomFor(long bytes, int entries) {
        boolean[] fits = new boolean[1];
        onDisk(log -> fits[0] = log.hasRoomFor(bytes, entries));
        return fits[0];
    }

    /// Checks for free space again after the disk was full.
    void lookForRoom() {
        onDisk(WriteAheadLog::lookForRoom);
    }

    /// Saves the applied index, unless a recent flush has done so. For the engine's thread.
    void noteApplied() {
        if (applied.getAsLong() > loggedApplied) {
            flush();
        }
    }
}

package io.muster.keyspace.server.raft.engine;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import java.util.ArrayList;
import java.util.List;

/// The snapshots that this program takes in place of the engine. They are due when the log begins too late
/// for the engine, and when its entries are so large that they must leave the heap.
///
/// MicroRaft 0.7 keeps the last entries before a snapshot, a tenth of the snapshot interval. It does not
/// check whether the log still has them. They are missing when a leader's snapshot arrived shortly before, or
/// when the member's own last snapshot was taken with another interval. The log then claims entries that it
/// lacks, and a leader fails when it sends them to a member that lags behind. The engine takes no snapshot
/// where there is one already. It also ignores the size of entries, and a thousand may exceed the heap. For
/// the engine's thread.
final class EarlySnapshot {
    private final EngineNode node;
    private final EngineStateMachine machine;
    private final EngineStore store;
    private final int entries;
    private final long keptBytes;

    EarlySnapshot(EngineNode node, EngineStateMachine machine, EngineStore store, EngineSettings settings) {
        this.node = node;
        this.machine = machine;
        this.store = store;
        this.entries = settings.snapshotEntries();
        this.keptBytes = settings.sizes().logBytes() / 2;
    }

    /// Call for each applied entry, before the engine checks whether a snapshot is due.
    void applied(long index) {
        boolean due = index % entries == 0 && firstToKeep(index) != firstKeptByEngine(index);
        if (index > node.snapshotIndex() && (due || machine.bytesSinceSnapshot() > keptBytes)) {
            take(index);
        }
    }

    /// Drops as much of the log as possible, because memory is short.
    void relieve() {
        long index = node.lastApplied();
        if (index > node.snapshotIndex() && machine.bytesSinceSnapshot() > keptBytes / 8) {
            take(index);
        }
    }

    private long firstKeptByEngine(long index) {
        return index - EngineNode.entriesKept(entries) + 1;
    }

    // Members that lag behind a little still get entries instead of a snapshot.
    private long firstToKeep(long index) {
        long first = index + 1;
        long bytes = 0;
        while (first > firstKeptByEngine(index) && node.hasEntry(first - 1)) {
            bytes += node.operation(first - 1).encoded().length;
            if (bytes > keptBytes) {
                break;
            }
            first--;
        }
        return first;
    }

    private void take(long index) {
        long firstToKeep = firstToKeep(index);
        RaftModelFactory models = node.models();
        int term = node.termOf(index);
        RaftGroupMembersView members = node.committedMembers();
        List<Object> parts = new ArrayList<>();
        machine.takeSnapshot(index, parts::add);
        List<SnapshotChunk> chunks = new ArrayList<>();
        for (Object part : parts) {
            SnapshotChunk chunk = models.createSnapshotChunkBuilder()
                    .setIndex(index)
                    .setTerm(term)
                    .setOperation(part)
                    .setSnapshotChunkIndex(chunks.size())
                    .setSnapshotChunkCount(parts.size())
                    .setGroupMembersView(members)
                    .build();
            store.persistSnapshotChunk(chunk);
            chunks.add(chunk);
        }
        store.flush();
        node.setSnapshot(
                models.createSnapshotEntryBuilder()
                        .setIndex(index)
                        .setTerm(term)
                        .setSnapshotChunks(chunks)
                        .setGroupMembersView(members)
                        .build(),
                firstToKeep - 1);
    }
}

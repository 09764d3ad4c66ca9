package io.muster.consensus;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.muster.common.os.HeapShare;
import java.util.List;

/// The gate that keeps entries from the engine when there is no disk space for them. Once the engine has an
/// entry, the member must write it or halt. To its leader, a member with a full disk therefore looks like a
/// slow one: it is alive, but lags behind. For the engine's thread.
public final class DiskSpaceGate {
    private static final long UNAPPLIED_BYTES_MAX = HeapShare.UNAPPLIED_ENTRIES.bytes();

    private final EngineNode node;
    private final UnappliedEntries unapplied;
    private final EngineStore store;

    DiskSpaceGate(EngineNode node, UnappliedEntries unapplied, EngineStore store) {
        this.node = node;
        this.unapplied = unapplied;
        this.store = store;
    }

    /// Whether there is disk space for a batch from this member, and room on the heap next to the unapplied
    /// batches.
    boolean admits(Operation.Batch batch) {
        int bytes = batch.encoded().length;
        return bytes + unapplied.bytes(UNAPPLIED_BYTES_MAX - bytes) <= Math.max(bytes, UNAPPLIED_BYTES_MAX)
                && store.hasRoomFor(bytes, 1);
    }

    /// Whether there is disk space for the entries.
    boolean admits(AppendEntriesRequest request) {
        List<LogEntry> entries = request.getLogEntries();
        return entries.isEmpty() || store.hasRoomFor(TransferMessages.entryBytes(request), entries.size());
    }

    /// Treats a request as a heartbeat when there is no space for its entries. The response acknowledges
    /// none of them and asks for no more, so the leader retries at growing intervals.
    void takeForASignOfLife(AppendEntriesRequest request) {
        node.handle(node.models()
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setLogEntries(List.of())
                .build());
    }
}

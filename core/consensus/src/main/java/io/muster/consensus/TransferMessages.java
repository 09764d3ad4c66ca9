package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.muster.storage.LogRecord;
import io.muster.storage.SnapshotMeta;
import java.util.List;

/// Creates the messages that [StateTransfer] sends in place of the engine, or passes to it.
final class TransferMessages {
    /// The flow control number of no request, so that requests in flight remain so.
    static final long NO_REQUEST = -1;

    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private TransferMessages() {}

    /// An append request without entries that asks whether the follower has this committed entry. With index 0, it
    /// is only a heartbeat.
    static AppendEntriesRequest.AppendEntriesRequestBuilder probe(
            RaftEndpoint leader, int term, long index, long indexTerm) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(leader)
                .setTerm(term)
                .setPreviousLogIndex(index)
                .setPreviousLogTerm(Math.toIntExact(indexTerm))
                .setCommitIndex(index)
                .setLogEntries(List.of());
    }

    /// A leader's heartbeat. A lagging follower rejects it with its commit index, see [CommitHint].
    static AppendEntriesRequest heartbeat(EngineNode leader, long query, long number) {
        long committed = leader.commitIndex();
        return probe(leader.self(), leader.term(), committed, leader.termOf(committed))
                .setQuerySequenceNumber(query)
                .setFlowControlSequenceNumber(number)
                .build();
    }

    static long entryBytes(AppendEntriesRequest request) {
        long bytes = 0;
        for (LogEntry entry : request.getLogEntries()) {
            bytes += ((Operation) entry.getOperation()).encoded().length;
        }
        return bytes;
    }

    static LogEntry entry(LogRecord.Entry stored) {
        return MODELS.createLogEntryBuilder()
                .setIndex(stored.index())
                .setTerm(Math.toIntExact(stored.term()))
                .setOperation(Operation.decode(stored.payload()))
                .build();
    }

    /// The offer of a snapshot. The follower responds with the part that it wants.
    static InstallSnapshotRequest.InstallSnapshotRequestBuilder offer(
            RaftEndpoint leader, int term, SnapshotMeta meta, int parts) {
        return MODELS.createInstallSnapshotRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(leader)
                .setTerm(term)
                .setSenderLeader(true)
                .setSnapshotIndex(meta.index())
                .setSnapshotTerm(Math.toIntExact(meta.term()))
                .setTotalSnapshotChunkCount(parts)
                .setSnapshottedMembers(List.of(leader))
                .setGroupMembersView(SnapshotMarks.view(meta.group()));
    }

    /// A part, to be added to an [#offer].
    static SnapshotChunk chunk(SnapshotMeta meta, int number, int parts, SnapshotPart part) {
        return MODELS.createSnapshotChunkBuilder()
                .setIndex(meta.index())
                .setTerm(Math.toIntExact(meta.term()))
                .setSnapshotChunkIndex(number)
                .setSnapshotChunkCount(parts)
                .setGroupMembersView(SnapshotMarks.view(meta.group()))
                .setOperation(part)
                .build();
    }

    /// The response that asks for a part.
    static InstallSnapshotResponse wanted(RaftEndpoint follower, InstallSnapshotRequest request, int number) {
        return MODELS.createInstallSnapshotResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(follower)
                .setTerm(request.getTerm())
                .setSnapshotIndex(request.getSnapshotIndex())
                .setRequestedSnapshotChunkIndex(number)
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }
}

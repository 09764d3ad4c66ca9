package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.muster.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;

/// The encoder of the engine's messages as frames. A frame does not contain its sender, because the link
/// knows it.
///
/// A reader ignores bytes after the fields that it knows. Version 1 builds know neither a [CommitHint] nor the
/// manifest and checksum after a [SnapshotPart].
final class MessageWriter {
    // A request carries at least one entry, and as many more as fit. The follower acknowledges these, and
    // the engine then sends the rest.
    private static final int ENTRY_BYTES_MAX = 4 << 20;
    private static final int HEAD_BYTES = 6;

    private MessageWriter() {}

    static ByteBuffer encode(RaftMessage message) {
        return encode(message, Outbox::newFrame);
    }

    /// @param frames gives the frame for an append request
    static ByteBuffer encode(RaftMessage message, IntFunction<ByteBuffer> frames) {
        return switch (message) {
            case AppendEntriesRequest request -> encodeAppend(request, frames);
            case AppendEntriesSuccessResponse response ->
                frame(MessageKind.APPENDED, response, 24)
                        .putLong(response.getLastLogIndex())
                        .putLong(response.getQuerySequenceNumber())
                        .putLong(response.getFlowControlSequenceNumber())
                        .flip();
            case CommitHint hint -> encodeHint(hint);
            case AppendEntriesFailureResponse response ->
                encodeRejection(response, 0).flip();
            case InstallSnapshotRequest request -> encodeSnapshot(request);
            case InstallSnapshotResponse response ->
                frame(MessageKind.SNAPSHOT_WANTED, response, 28)
                        .putLong(response.getSnapshotIndex())
                        .putInt(response.getRequestedSnapshotChunkIndex())
                        .putLong(response.getQuerySequenceNumber())
                        .putLong(response.getFlowControlSequenceNumber())
                        .flip();
            case PreVoteRequest request ->
                frame(MessageKind.PRE_VOTE, request, 12)
                        .putInt(request.getLastLogTerm())
                        .putLong(request.getLastLogIndex())
                        .flip();
            case PreVoteResponse response ->
                frame(MessageKind.PRE_VOTED, response, 1)
                        .put(flag(response.isGranted()))
                        .flip();
            case VoteRequest request ->
                frame(MessageKind.VOTE, request, 13)
                        .putInt(request.getLastLogTerm())
                        .putLong(request.getLastLogIndex())
                        .put(flag(request.isSticky()))
                        .flip();
            case VoteResponse response ->
                frame(MessageKind.VOTED, response, 1)
                        .put(flag(response.isGranted()))
                        .flip();
            case TriggerLeaderElectionRequest request ->
                frame(MessageKind.TAKE_OVER, request, 12)
                        .putInt(request.getLastLogTerm())
                        .putLong(request.getLastLogIndex())
                        .flip();
            default -> throw new IllegalArgumentException("message of unknown kind: " + message);
        };
    }

    private static ByteBuffer encodeAppend(AppendEntriesRequest request, IntFunction<ByteBuffer> frames) {
        List<LogEntry> entries = request.getLogEntries();
        int size = 0;
        int count = 0;
        for (LogEntry entry : entries) {
            int next = 8 + operationOf(entry).length;
            if (count > 0 && size + next > ENTRY_BYTES_MAX) {
                break;
            }
            size += next;
            count++;
        }
        ByteBuffer frame = headed(frames.apply(HEAD_BYTES + 40 + size), MessageKind.APPEND, request)
                .putInt(request.getPreviousLogTerm())
                .putLong(request.getPreviousLogIndex())
                .putLong(request.getCommitIndex())
                .putLong(request.getQuerySequenceNumber())
                .putLong(request.getFlowControlSequenceNumber())
                .putInt(count);
        for (int i = 0; i < count; i++) {
            LogEntry entry = entries.get(i);
            byte[] operation = operationOf(entry);
            frame.putInt(entry.getTerm()).putInt(operation.length).put(operation);
        }
        return frame.flip();
    }

    private static ByteBuffer encodeHint(CommitHint hint) {
        List<LogPosition> ends = hint.uncommitted();
        ByteBuffer frame = encodeRejection(hint, 8 + (ends.isEmpty() ? 0 : 1 + 12 * ends.size()))
                .putLong(hint.committed());
        if (!ends.isEmpty()) {
            frame.put((byte) ends.size());
            ends.forEach(end -> frame.putInt(Math.toIntExact(end.term())).putLong(end.index()));
        }
        return frame.flip();
    }

    private static ByteBuffer encodeRejection(AppendEntriesFailureResponse response, int spare) {
        return frame(MessageKind.NOT_APPENDED, response, 24 + spare)
                .putLong(response.getExpectedNextIndex())
                .putLong(response.getQuerySequenceNumber())
                .putLong(response.getFlowControlSequenceNumber());
    }

    private static ByteBuffer encodeSnapshot(InstallSnapshotRequest request) {
        SnapshotChunk chunk = request.getSnapshotChunk();
        SnapshotPart part = chunk == null ? SnapshotPart.of(new byte[0], null) : (SnapshotPart) chunk.getOperation();
        SnapshotPart.Manifest manifest = part.manifest();
        CheckpointInfo checkpoint = manifest == null ? null : manifest.checkpoint();
        int content = part.bytes().length + (manifest == null ? 0 : 8 + 4 + 4 + 4) + (checkpoint == null ? 0 : 3 * 8);
        RaftGroupMembersView group = request.getGroupMembersView();
        List<RaftEndpoint> members = AbsentVoter.without(group.getMembers());
        List<RaftEndpoint> voters = AbsentVoter.without(group.getVotingMembers());
        int ids = request.getSnapshottedMembers().size() + members.size() + voters.size();
        ByteBuffer frame = frame(
                        MessageKind.SNAPSHOT, request, 1 + 4 + 8 + 4 + 8 + 8 + 8 + 12 + 8 * ids + 4 + 4 + content)
                .put(flag(request.isSenderLeader()))
                .putInt(request.getSnapshotTerm())
                .putLong(request.getSnapshotIndex())
                .putInt(request.getTotalSnapshotChunkCount())
                .putLong(request.getQuerySequenceNumber())
                .putLong(request.getFlowControlSequenceNumber())
                .putLong(group.getLogIndex());
        putIds(frame, request.getSnapshottedMembers());
        putIds(frame, members);
        putIds(frame, voters);
        frame.putInt(chunk == null ? -1 : chunk.getSnapshotChunkIndex());
        frame.putInt(part.bytes().length).put(part.bytes());
        if (manifest != null) {
            frame.putLong(manifest.length())
                    .putInt(manifest.checksum())
                    .putInt(manifest.partBytes())
                    .putInt(part.checksum());
        }
        if (checkpoint != null) {
            frame.putLong(checkpoint.appliedIndex()).putLong(checkpoint.id()).putLong(checkpoint.length());
        }
        return frame.flip();
    }

    private static ByteBuffer frame(byte kind, RaftMessage message, int size) {
        return headed(Outbox.newFrame(HEAD_BYTES + size), kind, message);
    }

    private static ByteBuffer headed(ByteBuffer frame, byte kind, RaftMessage message) {
        return frame.put(FrameKind.MESSAGE).put(kind).putInt(message.getTerm());
    }

    private static byte[] operationOf(LogEntry entry) {
        return ((Operation) entry.getOperation()).encoded();
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    private static void putIds(ByteBuffer to, Collection<RaftEndpoint> members) {
        to.putInt(members.size());
        members.forEach(member -> to.putLong(MemberEndpoint.idOf(member)));
    }
}

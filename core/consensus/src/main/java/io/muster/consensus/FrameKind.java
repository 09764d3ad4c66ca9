package io.muster.consensus;

import java.nio.ByteBuffer;

/// The kinds of frames between members, in the first byte of a frame. Within one format, a number never
/// changes its meaning.
public final class FrameKind {
    /// A message of the engine.
    public static final byte MESSAGE = 1;

    /// Request to the leader to propose a batch. Contains the number and the batch.
    public static final byte BATCH = 2;

    /// Response: the batch was not proposed. Contains the number.
    public static final byte BATCH_REFUSED = 3;

    /// Request to the leader for the index that must be applied before a read may be answered. Contains the
    /// number.
    public static final byte READ_INDEX = 4;

    /// Response with that index. Contains the number and the index.
    public static final byte READ_INDEX_IS = 5;

    /// Response: the index cannot be determined. Contains the number.
    public static final byte READ_INDEX_REFUSED = 6;

    /// Heartbeat of a member whose disk keeps the engine from sending one. Contains the term (4 bytes) and
    /// the milliseconds that it has waited (8 bytes), which releases before 0.3.0 omit and ignore.
    public static final byte SLOW_DISK_HEARTBEAT = 7;

    /// Report that the sender is short of disk space, or of memory when [#OF_MEMORY] follows. Earlier
    /// builds take both for disk space.
    public static final byte SHORT_OF_SPACE = 8;

    /// Follows [#SHORT_OF_SPACE].
    public static final byte OF_MEMORY = 1;

    /// The digest of one of the sender's stores. Contains the Raft index, the digest's format (1 byte) and the
    /// digest (8 bytes). Receivers ignore unknown formats.
    public static final byte CHECKSUM = 9;

    /// Request to the leader: whether a learner is in sync with it. Contains the number and the learner's ID.
    public static final byte LEARNER_SYNC = 12;

    /// Response of a leader. Contains the number and 1 byte, which is 1 when the learner is in sync.
    public static final byte LEARNER_SYNC_IS = 13;

    /// Report that committed entries wait for the sender's v3 store. Contains the milliseconds, 8 bytes. Version 4.
    public static final byte APPLY_DELAY = 14;

    /// A leader's heartbeat while the engine's messages are overdue, see [UrgentHeartbeats]. Needs cluster version 4.
    public static final byte HEARTBEAT = 17;

    /// A follower's counterpart of [#HEARTBEAT].
    public static final byte HEARTBEAT_RESPONSE = 18;

    /// Invitation to send urgent frames back on this connection. Needs cluster version 4.
    public static final byte RETURN_PATH = 19;

    /// Request to a voter before a membership change, from cluster version 4 on. Contains the number and the ID of the
    /// member to remove, or 0.
    public static final byte ROLL_CALL = 30;

    /// Response of a member that counts toward a quorum. Contains the number and 1 byte, which is 1 when the sender is
    /// connected to the member to remove.
    public static final byte ROLL_CALL_PRESENT = 31;

    /// Request to the leader to withdraw the provisional voter, because a removal is about to be proposed. Has no
    /// content. Needs cluster version 5.
    public static final byte WITHDRAW_VOTE = 25;

    /// A damaged member's request for its repair, or the leader's consent. Contains 1 byte, which is 1 for a consent,
    /// the history ID and a number. Needs cluster version 4.
    public static final byte REPAIR = 26;

    /// The log of a member that waits for its repair, or the response of a voter without a leader. Contains 1 byte,
    /// which is 1 for a response, the history ID, two positions and any entries. Needs cluster version 5.
    public static final byte LOG_OFFER = 27;

    /// The operator's statement that the receiver has never run. Contains the number. Needs cluster version 5.
    public static final byte FIRST_START = 28;

    /// Response to that statement. Contains the number and the verdict, 1 byte.
    public static final byte FIRST_START_IS = 29;

    /// Request of a member with an overdue keepalive. Contains the number, the milliseconds that the sender has waited
    /// for its disk, the index of its group (8 bytes each) and the v3 command. Needs cluster version 4.
    public static final byte KEEPALIVE = 32;

    /// Response once that keepalive is applied. Contains the number and the response for the client.
    public static final byte KEEPALIVE_APPLIED = 33;

    /// Response once the sender has extended its timer of that lease. Contains the same.
    public static final byte KEEPALIVE_EXTENDED = 34;

    /// Request that measures a link's round-trip time. Contains the sender's time, 8 bytes. Needs cluster version 4.
    public static final byte PING = 40;

    /// Response to [#PING], with the same content.
    public static final byte PONG = 41;

    /// Notice of a pause, see [AnnouncedPauses]. Contains the term (4 bytes) and 1 byte, which is 1 before the pause
    /// and 0 after it. Needs cluster version 4.
    public static final byte PAUSE = 42;

    /// Request for the versions that the receiver's peers last announced to it. Contains the number. Only for
    /// members that support cluster version 5.
    public static final byte SEEN_VERSIONS = 60;

    /// Response. Contains the number, and for each peer its ID (8 bytes) and version (4 bytes).
    public static final byte SEEN_VERSIONS_ARE = 61;

    /// Report that the sender is short of memory, in place of [#SHORT_OF_SPACE]. Contains the size of the v2
    /// keys that it can load, and the end of its log if it takes no more entries, else -1. Empty once it has
    /// room again. Needs cluster version 5.
    public static final byte MEMORY_REPORT = 62;

    /// A request for log entries that a backup may end at, or its response. Contains 1 byte, which is 1 for a
    /// response, and pairs of numbers. Only for members that support cluster version 5.
    public static final byte BACKUP_PROOFS = 63;

    /// What one end of a connection states about its process and its use of the connection. Needs cluster
    /// version 5.
    public static final byte INTRODUCTION = 50;

    /// Request for a short text, such as a peer HTTP response if the receiver cannot be dialled. Contains the number,
    /// the subject (1 byte) and a text. Needs cluster version 5.
    public static final byte CALL = 51;

    /// Response to [#CALL], with the same parts. Its text is empty if the sender has none.
    public static final byte CALL_RESPONSE = 52;

    private FrameKind() {}

    /// Whether frames of this kind may overtake all others. They are small, and their order does not matter.
    public static boolean isUrgent(byte kind) {
        return switch (kind) {
            case HEARTBEAT, HEARTBEAT_RESPONSE, SLOW_DISK_HEARTBEAT, READ_INDEX, READ_INDEX_IS, READ_INDEX_REFUSED ->
                true;
            case ROLL_CALL, ROLL_CALL_PRESENT, PING, PONG, PAUSE -> true;
            default -> false;
        };
    }

    /// A copy of an unread [#HEARTBEAT] or [#HEARTBEAT_RESPONSE] that commits no entry and confirms no read.
    public static ByteBuffer withTermOnly(ByteBuffer frame) {
        int kept = Math.min(frame.remaining(), 1 + Integer.BYTES);
        return ByteBuffer.allocate(frame.remaining()).put(0, frame, frame.position(), kept);
    }

    /// Whether the frame that starts at this index responds to a leader's entries, heartbeat or snapshot.
    public static boolean isFollowerResponse(ByteBuffer frame, int start) {
        return frame.get(start) == MESSAGE
                && switch (frame.get(start + 1)) {
                    case MessageKind.APPENDED, MessageKind.NOT_APPENDED, MessageKind.SNAPSHOT_WANTED -> true;
                    default -> false;
                };
    }

    /// Whether a frame, of which nothing has been read, carries or announces a part of a snapshot.
    public static boolean isSnapshot(ByteBuffer frame) {
        int start = frame.position();
        return frame.remaining() > 1 && frame.get(start) == MESSAGE && frame.get(start + 1) == MessageKind.SNAPSHOT;
    }
}

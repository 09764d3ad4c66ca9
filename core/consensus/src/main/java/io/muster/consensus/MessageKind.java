package io.muster.consensus;

/// The kinds of the engine's messages, in the second byte of their frames. Within one format, a number
/// never changes its meaning.
final class MessageKind {
    /// The group's id, which the engine requires. Links to other clusters are rejected earlier.
    static final String GROUP = "keyspace";

    /// Raft's AppendEntries request; a heartbeat when it has no entries.
    static final byte APPEND = 1;

    /// Response: the log matches up to this index.
    static final byte APPENDED = 2;

    /// Response: the log does not match at this index.
    static final byte NOT_APPENDED = 3;

    /// A snapshot, or a part of one.
    static final byte SNAPSHOT = 4;

    /// Request for a part of a snapshot.
    static final byte SNAPSHOT_WANTED = 5;

    /// Request for a pre-vote.
    static final byte PRE_VOTE = 6;

    /// Response to a pre-vote request: granted or not.
    static final byte PRE_VOTED = 7;

    /// Request for a vote.
    static final byte VOTE = 8;

    /// Response to a vote request: granted or not.
    static final byte VOTED = 9;

    /// Request to take over leadership.
    static final byte TAKE_OVER = 10;

    private MessageKind() {}
}

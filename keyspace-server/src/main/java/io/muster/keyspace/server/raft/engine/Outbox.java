package io.muster.keyspace.server.raft.engine;

import java.nio.ByteBuffer;

/// The sender of frames to other members.
public interface Outbox {
    /// Sends a frame. Returns false when it was certainly not sent. Never blocks.
    boolean send(long to, ByteBuffer frame);

    /// Whether frames probably reach the member.
    boolean isConnected(long to);

    /// Whether the member has shown that it understands all frames and entries of this build. An older
    /// build never does; unknown ones would make it close the link or stop.
    boolean isUnderstood(long by);
}

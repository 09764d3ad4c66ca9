package io.muster.keyspace.server.peer;

import java.nio.ByteBuffer;
import java.util.Set;

/// A member's links to the other members, for frames in both directions. Every method may be called from any
/// thread, and none but [#close] blocks.
public interface PeerLinks extends AutoCloseable {
    /// An empty frame for `size` bytes, which already starts with its length. Flip it after filling it.
    static ByteBuffer newFrame(int size) {
        return ByteBuffer.allocate(4 + size).putInt(size);
    }

    /// Opens links to new members and closes those to former ones.
    ///
    /// @param also members that are to be removed but are still in the Raft group
    void follow(Set<Long> also);

    /// Sends a frame of [#newFrame]. Returns false when it was certainly not sent.
    boolean send(long to, ByteBuffer frame);

    /// Whether there is a connection to send on.
    boolean isConnected(long to);

    /// Whether the member has shown that it understands all frames and entries of this build. An older build
    /// never does.
    boolean isUnderstood(long by);

    @Override
    void close();
}

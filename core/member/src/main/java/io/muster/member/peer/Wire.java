package io.muster.member.peer;

import java.nio.ByteBuffer;

/// This member's sending end of one connection. No method blocks, or calls its [PeerRoute] before it
/// returns.
interface Wire {
    /// A frame's place among those that wait to be sent.
    enum Order {
        /// After all others.
        LAST,
        /// Ahead of those of [#LAST].
        URGENT,
        /// After all others, and no later frame overtakes it. It is not dropped while the connection lasts.
        BARRIER
    }

    /// Sends a frame, with its length first. Returns false when it was dropped.
    boolean send(ByteBuffer frame, Order order);

    void close();
}

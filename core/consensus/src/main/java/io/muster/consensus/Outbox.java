package io.muster.consensus;

import java.nio.ByteBuffer;

/// The sender of frames to other members.
public interface Outbox {
    /// An empty frame for `size` bytes, which already starts with its length. Flip it after filling it.
    static ByteBuffer newFrame(int size) {
        return ByteBuffer.allocate(4 + size).putInt(size);
    }

    /// Like [#newFrame], for a frame that this thread sends before it asks for another. It may reuse memory.
    default ByteBuffer frameToSend(int size) {
        return newFrame(size);
    }

    /// Sends a frame. Returns false when it was certainly not sent. Never blocks.
    boolean send(long to, ByteBuffer frame);

    /// Whether frames probably reach the member.
    boolean isConnected(long to);

    /// The highest cluster version that the member supports; 0 when it is not connected. A frame of a higher
    /// version would make it close the link.
    int versionOf(long member);
}

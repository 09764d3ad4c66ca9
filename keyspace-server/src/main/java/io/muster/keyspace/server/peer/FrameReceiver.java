package io.muster.keyspace.server.peer;

import java.nio.ByteBuffer;

/// The receiver of frames from other members.
@FunctionalInterface
public interface FrameReceiver {
    /// Handles a frame. The frames of one member arrive one at a time and in the order they were sent, though
    /// some may be missing. Must not block.
    ///
    /// @param from the id of the sender, from its hello
    /// @param frame valid during the call only
    /// @throws IllegalArgumentException when the frame is malformed; the link is then closed
    void onFrame(long from, ByteBuffer frame);
}

package io.muster.grpc.client;

import io.muster.grpc.client.V3Channel.Reply.Status;
import java.nio.ByteBuffer;

/// A call as its [CallMultiplexer] sees it. The connection calls these methods under its own lock, so a call
/// never calls the connection under its lock.
abstract class MultiplexedCall {
    // A flag for compression, which this client does not offer, and the length.
    static final int PREFIX_BYTES = 5;

    // Guarded by the connection. The stream is 0 until the headers are sent.
    int stream;
    long extraWindow;
    boolean halfClosed;

    /// Takes the content of a DATA frame, and returns the number of bytes by which to reopen the window.
    ///
    /// @param frameBytes the size of the frame with its padding
    abstract int receive(ByteBuffer content, int frameBytes);

    /// Sets the status that follows the received responses.
    abstract void end(Status last);

    /// The status after the member has reset the stream.
    Status afterReset(int error) {
        return CallStatus.ofReset(error);
    }
}

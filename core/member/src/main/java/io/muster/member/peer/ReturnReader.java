package io.muster.member.peer;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The reader of what a [ReturnWriter] sends on one connection of an [OutboundLink]: acknowledgements of one
/// byte, and frames once they have been invited. A frame starts with a zero, the highest byte of its length,
/// or follows a [#LONG_FRAME]. No acknowledgement is either. For the link's thread.
final class ReturnReader {
    static final byte LONG_FRAME = 1;
    static final int SHORT_FRAME_MAX = (1 << 24) - 1;

    // The largest urgent frame is a greeting or an introduction.
    private static final int USUAL_BUFFER = 2 * Hello.URLS_MAX;
    // The same thread writes, so it must not read without end.
    private static final int BYTES_PER_CALL = 1 << 20;

    private final LinkChannel wire;
    private final PeerConnection connection;
    private ByteBuffer buffer = ByteBuffer.allocate(USUAL_BUFFER);
    private int wanted;
    private boolean more;

    ReturnReader(LinkChannel wire, PeerConnection connection) {
        this.wire = wire;
        this.connection = connection;
    }

    /// Reads what has arrived. Returns whether it shows that the other side receives data. While that side
    /// sends all its frames here, any byte does: acknowledgements may wait behind them, and it stops if it
    /// hears nothing.
    ///
    /// @throws IllegalArgumentException when a frame is malformed
    boolean read() throws IOException {
        boolean acknowledged = false;
        more = false;
        for (int total = 0; total < BYTES_PER_CALL; ) {
            int count = wire.read(buffer);
            if (count < 0) {
                throw new EOFException("it closed the connection");
            }
            if (count == 0) {
                return acknowledged;
            }
            total += count;
            if (buffer.position() >= wanted) {
                buffer.flip();
                acknowledged |= consume();
                buffer.compact();
            }
            acknowledged |= connection.isIncoming();
            resize();
        }
        more = true;
        return acknowledged;
    }

    /// Whether to call [#read] again without waiting, because the selector cannot tell what TLS has
    /// buffered.
    boolean hasMore() {
        return more;
    }

    private boolean consume() {
        boolean acknowledged = false;
        wanted = 0;
        while (buffer.hasRemaining() && wanted == 0) {
            byte first = buffer.get(buffer.position());
            if (first == 0 || first == LONG_FRAME) {
                consumeFrame(first == 0 ? 4 : 5);
            } else {
                connection.announced(LinkAcknowledgements.versionIn(buffer.get()));
                acknowledged = true;
            }
        }
        return acknowledged;
    }

    private void consumeFrame(int header) {
        if (buffer.remaining() < header) {
            wanted = header;
            return;
        }
        int start = buffer.position() + header;
        int length = buffer.getInt(start - 4);
        if (length <= 0 || length > (connection.authenticated ? InboundLink.LARGEST_FRAME : USUAL_BUFFER - header)) {
            throw new IllegalArgumentException("frame of " + length + " bytes on the return path");
        }
        if (buffer.remaining() < header + length) {
            wanted = header + length;
            return;
        }
        buffer.position(start + length);
        connection.received(buffer.slice(start, length));
    }

    // The buffer grows with the received bytes, not with the announced size.
    private void resize() {
        if (!buffer.hasRemaining()) {
            int size = Math.min(Math.max(wanted, InboundLink.KEPT_BUFFER), 2 * buffer.capacity());
            buffer = ByteBuffer.allocateDirect(size).put(buffer.flip());
        } else if (buffer.position() == 0 && buffer.capacity() > InboundLink.KEPT_BUFFER) {
            buffer = ByteBuffer.allocate(USUAL_BUFFER);
        }
    }
}

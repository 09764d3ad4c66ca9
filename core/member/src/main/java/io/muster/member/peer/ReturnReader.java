package io.muster.member.peer;

import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// The reader of what a [ReturnWriter] sends on one connection of an [OutboundLink]: acknowledgements of one byte, and
/// frames once they have been invited. A frame starts with a zero, the highest byte of its length, and no
/// acknowledgement is zero. For the link's thread.
final class ReturnReader {
    // The largest frame is a greeting, with 8 bytes per member.
    private static final int BUFFER_BYTES = 8 << 10;

    private final LinkChannel wire;
    private final IntConsumer versions;
    private final Consumer<ByteBuffer> frames;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private int version;
    private boolean invited;

    /// @param versions called with the cluster version that an acknowledgement announces
    /// @param frames called with each frame, which is valid during the call only
    ReturnReader(LinkChannel wire, IntConsumer versions, Consumer<ByteBuffer> frames) {
        this.wire = wire;
        this.versions = versions;
        this.frames = frames;
    }

    /// Sends the invitation once, as soon as the other side has announced a version that knows it. An earlier build
    /// would take frames for acknowledgements, so it must get none unasked.
    void invite(Consumer<ByteBuffer> link) {
        if (!invited && Feature.RETURN_PATH.isIn(version)) {
            invited = true;
            link.accept(Outbox.newFrame(1).put(FrameKind.RETURN_PATH).flip());
        }
    }

    /// Reads all that has arrived, because the selector cannot tell what TLS has buffered. Returns whether there was an
    /// acknowledgement.
    ///
    /// @throws IllegalArgumentException when a frame is malformed
    boolean read() throws IOException {
        boolean acknowledged = false;
        for (int count = wire.read(buffer); count != 0; count = wire.read(buffer)) {
            if (count < 0) {
                throw new EOFException("it closed the connection");
            }
            buffer.flip();
            acknowledged |= consume();
            buffer.compact();
        }
        return acknowledged;
    }

    private boolean consume() {
        boolean acknowledged = false;
        while (buffer.hasRemaining()) {
            if (!invited || buffer.get(buffer.position()) != 0) {
                version = LinkAcknowledgements.versionIn(buffer.get());
                versions.accept(version);
                acknowledged = true;
            } else if (!consumeFrame()) {
                break;
            }
        }
        return acknowledged;
    }

    private boolean consumeFrame() {
        if (buffer.remaining() < 4) {
            return false;
        }
        int length = buffer.getInt(buffer.position());
        if (length == 0 || length > BUFFER_BYTES - 4) {
            throw new IllegalArgumentException("urgent frame of " + length + " bytes");
        }
        if (buffer.remaining() < 4 + length) {
            return false;
        }
        int start = buffer.position() + 4;
        buffer.position(start + length);
        frames.accept(buffer.slice(start, length));
        return true;
    }
}

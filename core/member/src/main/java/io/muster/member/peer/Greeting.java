package io.muster.member.peer;

import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What a member states about itself. A link sends it before its first frame, and before the next frame whenever it
/// changes. Unlike other frames it is never lost, so the receiver knows the statement that each frame was sent under.
public final class Greeting {
    // Builds without greetings read this as the refusal of a read request that they never sent, and ignore it.
    private static final byte KIND = 6;
    private static final long NUMBER = -1;
    private static final int HEADER = 1 + Long.BYTES;

    private final ByteBuffer frame;

    public Greeting(ByteBuffer content) {
        this.frame = Outbox.newFrame(HEADER + content.remaining())
                .put(KIND)
                .putLong(NUMBER)
                .put(content)
                .flip();
    }

    /// The frame to send, with its length first.
    ByteBuffer frame() {
        return frame.duplicate();
    }

    /// The content of a received frame; null when it is not a greeting.
    static @Nullable ByteBuffer contentOf(ByteBuffer frame) {
        int start = frame.position();
        return frame.remaining() >= HEADER && frame.get(start) == KIND && frame.getLong(start + 1) == NUMBER
                ? frame.slice(start + HEADER, frame.remaining() - HEADER)
                : null;
    }
}

package io.muster.consensus;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What a member says of itself to another one, and must not forget.
public sealed interface Promise {
    /// Its log matches the leader's up to this entry.
    record Appended(long lastIndex) implements Promise {}

    /// It has voted for the receiver.
    record Voted(long term) implements Promise {}

    /// Reads a frame; null when it promises nothing.
    static @Nullable Promise in(ByteBuffer frame) {
        if (frame.remaining() < 7 || frame.get(0) != FrameKind.MESSAGE) {
            return null;
        }
        return switch (frame.get(1)) {
            case MessageKind.APPENDED -> new Appended(frame.getLong(6));
            case MessageKind.VOTED -> frame.get(6) == 0 ? null : new Voted(frame.getInt(2));
            default -> null;
        };
    }
}

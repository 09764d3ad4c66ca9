package io.muster.member.peer;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A [FrameKind#CALL] or its response. The response to an unknown subject has an empty text, so a new subject needs no
/// cluster version.
public record CallFrame(byte kind, long number, byte subject, String text) {
    static final byte FIGURES = 1;
    static final byte SIDE = 2;
    static final byte CLIENTS = 3;

    /// A lease's ID, and in the response its remaining TTL, as decimal numbers. Since 0.5.0.
    public static final byte LEASE_TTL = 4;

    static final int HEADER = 1 + Long.BYTES + 1;

    /// Reads the part of a frame that follows its kind.
    public static CallFrame decode(byte kind, ByteBuffer frame) {
        return new CallFrame(
                kind,
                frame.getLong(),
                frame.get(),
                StandardCharsets.UTF_8.decode(frame).toString());
    }

    public CallFrame response(String result) {
        return new CallFrame(FrameKind.CALL_RESPONSE, number, subject, result);
    }

    public ByteBuffer encode() {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return Outbox.newFrame(HEADER + bytes.length)
                .put(kind)
                .putLong(number)
                .put(subject)
                .put(bytes)
                .flip();
    }
}

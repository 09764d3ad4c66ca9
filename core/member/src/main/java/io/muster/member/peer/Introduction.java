package io.muster.member.peer;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What one end of a connection states about itself, before its other frames and after each change. The
/// dialer begins, if the other end has announced `Feature.SINGLE_CONNECTION`.
///
/// @param process a random number that tells the sender's process from others with the same member ID; never
///     0
/// @param version the highest cluster version that it supports
/// @param turn 0 while it sends only urgent frames on this connection. Otherwise it sends all frames here,
///     and they follow those of its lower turns
/// @param finished the receiver's last turn on this connection of which all frames have arrived
/// @param takesAll whether it accepts more than urgent frames on this connection
/// @param gone whether the receiver has been removed from the cluster permanently
/// @param dialled the URL at which it has reached the receiver; empty if the receiver has dialled
/// @param residence see [Residence#urls]
record Introduction(
        long process,
        int version,
        long turn,
        long finished,
        boolean takesAll,
        boolean gone,
        String dialled,
        List<String> residence) {
    private static final int FIXED_SIZE = 1 + 3 * Long.BYTES + Integer.BYTES + 2 + 2 * Integer.BYTES;

    ByteBuffer encode() {
        byte[] url = dialled.getBytes(StandardCharsets.UTF_8);
        byte[] urls = String.join(",", residence).getBytes(StandardCharsets.UTF_8);
        return Outbox.newFrame(FIXED_SIZE + url.length + urls.length)
                .put(FrameKind.INTRODUCTION)
                .putLong(process)
                .putInt(version)
                .putLong(turn)
                .putLong(finished)
                .put((byte) (takesAll ? 1 : 0))
                .put((byte) (gone ? 1 : 0))
                .putInt(url.length)
                .put(url)
                .putInt(urls.length)
                .put(urls)
                .flip();
    }

    /// Reads a frame after its kind. Later versions may append fields.
    ///
    /// @throws IllegalArgumentException when it is malformed
    static Introduction decode(ByteBuffer frame) {
        try {
            Introduction read = new Introduction(
                    frame.getLong(),
                    frame.getInt(),
                    frame.getLong(),
                    frame.getLong(),
                    frame.get() == 1,
                    frame.get() == 1,
                    text(frame),
                    urls(text(frame)));
            if (read.process == 0 || read.turn < 0) {
                throw new IllegalArgumentException("introduction of process " + read.process + " in turn " + read.turn);
            }
            return read;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated introduction", e);
        }
    }

    private static List<String> urls(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    private static String text(ByteBuffer frame) {
        int length = frame.getInt();
        if (length < 0 || length > Math.min(frame.remaining(), Hello.URLS_MAX)) {
            throw new IllegalArgumentException("introduction with " + length + " bytes of URLs");
        }
        byte[] bytes = new byte[length];
        frame.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}

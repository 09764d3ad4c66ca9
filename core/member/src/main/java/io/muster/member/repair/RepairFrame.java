package io.muster.member.repair;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;

/// A damaged member's request, or the leader's consent to it. It names its history, because a member that cannot read
/// its log sends no greeting.
///
/// @param number that of a stopped member's grant, or [#RUNNING]
public record RepairFrame(boolean consent, long history, long number) {
    /// The number of a member that still runs, and only asks whether it may stop.
    static final long RUNNING = 0;

    private static final int SIZE = 2 + 2 * Long.BYTES;

    /// Reads a frame after its kind.
    ///
    /// @throws IllegalArgumentException when it is truncated
    public static RepairFrame decode(ByteBuffer frame) {
        if (frame.remaining() < SIZE - 1) {
            throw new IllegalArgumentException("truncated repair frame");
        }
        return new RepairFrame(frame.get() != 0, frame.getLong(), frame.getLong());
    }

    RepairFrame withConsent() {
        return new RepairFrame(true, history, number);
    }

    ByteBuffer encode() {
        return Outbox.newFrame(SIZE)
                .put(FrameKind.REPAIR)
                .put((byte) (consent ? 1 : 0))
                .putLong(history)
                .putLong(number)
                .flip();
    }
}

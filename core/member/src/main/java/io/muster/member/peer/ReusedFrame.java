package io.muster.member.peer;

import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;

/// One buffer per thread for small frames. The socket usually takes such a frame at once, so it needs no memory of its
/// own.
final class ReusedFrame {
    private static final int BYTES = 32 << 10;
    private static final ThreadLocal<ByteBuffer> OF_THREAD = new ThreadLocal<>();

    private ReusedFrame() {}

    /// Like [Outbox#newFrame]. The frame is valid until this thread calls again.
    static ByteBuffer take(int size) {
        if (size > BYTES - Integer.BYTES || Thread.currentThread().isVirtual()) {
            return Outbox.newFrame(size);
        }
        if (OF_THREAD.get() == null) {
            OF_THREAD.set(ByteBuffer.allocate(BYTES));
        }
        return OF_THREAD.get().clear().putInt(size);
    }

    /// The remaining bytes of any frame, in a buffer that stays valid. For the thread that has made the frame.
    @SuppressWarnings("ReferenceEquality")
    static ByteBuffer keep(ByteBuffer frame) {
        return frame == OF_THREAD.get()
                ? ByteBuffer.allocate(frame.remaining()).put(frame.duplicate()).flip()
                : frame;
    }
}

package io.muster.member.peer;

import io.muster.common.os.HeapShare;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The frames that wait for one connection, in a bounded amount of memory. Not thread-safe.
final class FrameQueue {
    private static final long BYTES_MAX = 64 << 20;
    private static final long BYTES_OF_ALL = HeapShare.PEER_FRAMES.bytes();
    // What an empty buffer takes, so that tiny frames are bounded too.
    private static final int OVERHEAD = 64;

    private final IntSupplier peers;
    private final Deque<ByteBuffer> ahead = new ArrayDeque<>();
    private final Deque<ByteBuffer> behind = new ArrayDeque<>();
    private long bytes;

    /// @param peers the number of members that share the memory for waiting frames
    FrameQueue(IntSupplier peers) {
        this.peers = peers;
    }

    /// Returns false when the frame was dropped.
    boolean add(ByteBuffer frame, Wire.Order order) {
        if (order == Wire.Order.BARRIER) {
            ahead.addAll(behind);
            behind.clear();
        } else if (bytes > Math.min(BYTES_MAX, BYTES_OF_ALL / Math.max(1, peers.getAsInt()))) {
            return false;
        }
        bytes += frame.remaining() + OVERHEAD;
        (order == Wire.Order.LAST ? behind : ahead).add(ReusedFrame.keep(frame));
        return true;
    }

    /// The frame to write, which nothing overtakes from now on; null when none waits.
    @Nullable
    ByteBuffer next() {
        if (ahead.isEmpty() && !behind.isEmpty()) {
            ahead.add(behind.remove());
        }
        return ahead.peek();
    }

    /// Records that so many bytes of [#next] were consumed. Returns whether that was the rest of it.
    boolean written(int count) {
        bytes -= count;
        if (ahead.element().hasRemaining()) {
            return false;
        }
        ahead.remove();
        bytes -= OVERHEAD;
        return true;
    }

    boolean isEmpty() {
        return ahead.isEmpty() && behind.isEmpty();
    }

    void clear() {
        ahead.clear();
        behind.clear();
        bytes = 0;
    }
}

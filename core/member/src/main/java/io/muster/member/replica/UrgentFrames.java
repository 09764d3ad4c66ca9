package io.muster.member.replica;

import io.muster.consensus.FrameKind;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Selects the frames that overtake others on their way to a member. May be used from any thread.
///
/// Besides the kinds that always do, these are a follower's responses after it has forwarded a large batch. The leader
/// sends no further entries until it has them. At other times they stay on the follower's own connection, because only
/// traffic reveals that a connection is broken.
final class UrgentFrames {
    private static final int LARGE_BYTES = 4 << 10;
    // Longer than the default request timeout, after which the batch is of no use.
    private static final long TRANSFER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private volatile @Nullable Forwarded last;

    private record Forwarded(long to, long nanos) {}

    UrgentFrames(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Call with each frame that is sent, with its length first.
    boolean isUrgent(long to, ByteBuffer frame) {
        int start = frame.position() + 4;
        byte kind = frame.get(start);
        if (kind == FrameKind.BATCH && frame.remaining() >= LARGE_BYTES) {
            last = new Forwarded(to, nanoTime.getAsLong());
        }
        Forwarded batch = last;
        return FrameKind.isUrgent(kind)
                || (batch != null
                        && batch.to == to
                        && FrameKind.isFollowerResponse(frame, start)
                        && nanoTime.getAsLong() - batch.nanos < TRANSFER_NANOS);
    }
}

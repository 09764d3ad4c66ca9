package io.muster.common.net;

import java.net.SocketTimeoutException;
import java.time.Duration;

/// A deadline on the monotonic clock.
///
/// @param limited false for no deadline
public record Deadline(boolean limited, long endNanos) {
    public static final Deadline NONE = new Deadline(false, 0);

    public static Deadline in(Duration time) {
        return new Deadline(true, System.nanoTime() + time.toNanos());
    }

    /// The earlier of two deadlines.
    public Deadline earlier(Deadline other) {
        if (!limited) {
            return other;
        }
        return other.limited && other.endNanos - endNanos < 0 ? other : this;
    }

    public boolean hasPassed() {
        return limited && endNanos - System.nanoTime() <= 0;
    }

    /// The remaining time as a socket timeout; 0 means no limit.
    public int millisLeft() throws SocketTimeoutException {
        if (!limited) {
            return 0;
        }
        long left = (endNanos - System.nanoTime() + 999_999) / 1_000_000;
        if (left <= 0) {
            throw new SocketTimeoutException("deadline is over");
        }
        return (int) Math.min(left, Integer.MAX_VALUE);
    }
}

package io.muster.grpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;

/// Keeps connections of a stopping port open until their clients have read a large response. Thread-safe.
///
/// The end of such a response is still in the socket when its call ends. A closed socket would drop it, and
/// respond to the client's next window update with a reset.
final class LingeringClose {
    // etcd's default request timeout, for which it lets calls finish.
    private static final Duration TIMEOUT = Duration.ofSeconds(7);
    private static final Duration POLL = Duration.ofMillis(10);

    private final Set<EndPoint> busy = ConcurrentHashMap.newKeySet();
    private volatile long endNanos;
    private volatile boolean begun;

    /// Starts the timeout.
    void begin() {
        endNanos = System.nanoTime() + TIMEOUT.toNanos();
        begun = true;
    }

    /// Notes that a connection sends a part of a large response.
    void sending(EndPoint endPoint) {
        if (begun) {
            busy.add(endPoint);
        }
    }

    /// Closes a connection; a busy one only after its client has. Does not block.
    void close(EndPoint endPoint) {
        if (busy.contains(endPoint)) {
            Thread.startVirtualThread(() -> discardInput(endPoint));
        } else {
            endPoint.close();
        }
    }

    /// Waits until the busy connections are closed, or the timeout has passed.
    void await() {
        while (busy.stream().anyMatch(EndPoint::isOpen) && hasTime()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private void discardInput(EndPoint endPoint) {
        ByteBuffer input = BufferUtil.allocate(1 << 10);
        try (endPoint) {
            endPoint.shutdownOutput();
            for (int read = 0; read >= 0 && hasTime(); read = endPoint.fill(input.limit(0))) {
                if (read == 0) {
                    LockSupport.parkNanos(POLL.toNanos());
                }
            }
        } catch (IOException _) {
            // The client has left.
        }
    }

    private boolean hasTime() {
        return System.nanoTime() - endNanos < 0;
    }
}

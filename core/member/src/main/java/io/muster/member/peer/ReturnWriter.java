package io.muster.member.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;
import org.jspecify.annotations.Nullable;

/// The writer of an [InboundLink]'s return path, which carries acknowledgements and urgent frames to a
/// [ReturnReader]. Nothing large is sent in this direction, so no buffer on the way holds them up. May be used from any
/// thread, and never blocks.
final class ReturnWriter {
    // Reached only when the other side has stopped reading.
    private static final int WAITING_MAX = 256;

    private final EndPoint endPoint;
    private final Callback written = Callback.from(Invocable.InvocationType.NON_BLOCKING, this::written);
    private final List<ByteBuffer> waiting = new ArrayList<>();
    private @Nullable Greeting greeted;
    private boolean writing;

    ReturnWriter(EndPoint endPoint) {
        this.endPoint = endPoint;
    }

    /// Sends the welcome or an acknowledgement.
    void answer(byte... bytes) {
        synchronized (this) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(ByteBuffer.wrap(bytes));
            }
        }
        flush();
    }

    /// Sends a frame, after the greeting if that has changed. Returns false when the frame was not sent.
    boolean send(ByteBuffer frame, @Nullable Greeting greeting) {
        synchronized (this) {
            if (waiting.size() >= WAITING_MAX) {
                return false;
            }
            if (greeting != null && !greeting.equals(greeted)) {
                waiting.add(greeting.frame());
                greeted = greeting;
            }
            waiting.add(frame);
        }
        flush();
        return true;
    }

    private void flush() {
        ByteBuffer[] next;
        synchronized (this) {
            if (writing || waiting.isEmpty()) {
                return;
            }
            writing = true;
            next = waiting.toArray(ByteBuffer[]::new);
            waiting.clear();
        }
        endPoint.write(written, next);
    }

    // Also after a failure, which the link's reader detects.
    private void written() {
        synchronized (this) {
            writing = false;
        }
        flush();
    }
}

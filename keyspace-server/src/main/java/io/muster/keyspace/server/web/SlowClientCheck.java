package io.muster.keyspace.server.web;

import io.muster.admission.ProgressCheck;
import io.muster.admission.ProgressCheck.Awaiting;
import io.muster.admission.ProgressCheck.Sample;
import java.time.Duration;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.AbstractEndPoint;

/// Samples one connection for its [ProgressCheck].
final class SlowClientCheck {
    private final AbstractEndPoint endPoint;
    private final ProgressCheck progress = new ProgressCheck();

    // Written by the thread that writes to the client, which is one at a time.
    private volatile long sent;

    SlowClientCheck(AbstractEndPoint endPoint) {
        this.endPoint = endPoint;
    }

    /// Adds bytes that the client has read.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void sent(long bytes) {
        sent += bytes;
    }

    /// Whether the client has been too slow since the last call. For one thread only.
    ///
    /// @param time the time since the last call
    boolean isTooSlow(Duration time) {
        return progress.isTooSlow(sample(), time);
    }

    private Sample sample() {
        boolean writing = endPoint.getWriteFlusher().isPending();
        VerbatimConnection http = VerbatimConnection.on(endPoint);
        if (http == null) {
            return new Sample(Awaiting.NOTHING, 0, 0, writing, sent);
        }
        return new Sample(awaiting(http), http.getMessagesIn(), http.getBytesIn(), writing, sent);
    }

    // A client that has sent nothing yet counts as sending its first head.
    private static Awaiting awaiting(VerbatimConnection http) {
        HttpParser parser = http.getParser();
        if (parser.inContentState()) {
            // The parser stays in this state until a handler reads the body, even an empty or complete one. The client
            // is only late if bytes are outstanding and the server is waiting for them.
            boolean outstanding = parser.isChunking() || parser.getContentRead() < parser.getContentLength();
            return outstanding && http.isFillInterested() ? Awaiting.BODY : Awaiting.NOTHING;
        }
        boolean idle = parser.isStart() && http.getMessagesIn() > 0;
        return parser.inHeaderState() && !idle ? Awaiting.HEAD : Awaiting.NOTHING;
    }
}

package io.muster.keyspace.server.web;

import java.time.Duration;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.AbstractEndPoint;

/// The search for clients that hardly send or receive. It stores nothing per request: periodic looks show the
/// clients that made no progress.
final class SlowClientCheck {
    private static final long BYTES_PER_SECOND_MIN = 100;

    private enum Busy {
        WITH_A_HEAD,
        WITH_A_BODY,
        ELSEWHERE
    }

    /// The state of a connection at one time.
    ///
    /// @param requests the number of requests with a complete head
    /// @param writing whether sent bytes waited for the client to read them
    private record Look(Busy busy, long requests, long received, boolean writing, long sent) {
        static final Look NONE = new Look(Busy.ELSEWHERE, 0, 0, false, 0);
    }

    private final AbstractEndPoint endPoint;
    private Look last = Look.NONE;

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
        Look before = last;
        last = look();
        long least = BYTES_PER_SECOND_MIN * time.toMillis() / 1_000;
        boolean same = last.busy == before.busy && last.requests == before.requests;
        boolean sends =
                switch (last.busy) {
                    case WITH_A_HEAD -> !same;
                    case WITH_A_BODY -> !same || last.received - before.received >= least;
                    case ELSEWHERE -> true;
                };
        boolean takes = !last.writing || !before.writing || last.sent - before.sent >= least;
        return !sends || !takes;
    }

    private Look look() {
        boolean writing = endPoint.getWriteFlusher().isPending();
        VerbatimConnection http = VerbatimConnection.on(endPoint);
        if (http == null) {
            return new Look(Busy.ELSEWHERE, 0, 0, writing, sent);
        }
        return new Look(busy(http), http.getMessagesIn(), http.getBytesIn(), writing, sent);
    }

    // A client that has sent nothing yet counts as sending its first head.
    private static Busy busy(VerbatimConnection http) {
        HttpParser parser = http.getParser();
        if (parser.inContentState()) {
            // The parser stays in this state until a handler reads the body, even an empty or complete one. The client
            // is only late if bytes are outstanding and the server is waiting for them.
            boolean outstanding = parser.isChunking() || parser.getContentRead() < parser.getContentLength();
            return outstanding && http.isFillInterested() ? Busy.WITH_A_BODY : Busy.ELSEWHERE;
        }
        boolean idle = parser.isStart() && http.getMessagesIn() > 0;
        return parser.inHeaderState() && !idle ? Busy.WITH_A_HEAD : Busy.ELSEWHERE;
    }
}

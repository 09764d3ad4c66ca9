package io.muster.http.server;

import io.muster.common.admission.ProgressCheck;
import io.muster.common.admission.ProgressCheck.Awaiting;
import io.muster.common.admission.ProgressCheck.Sample;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;

/// Disconnects a connector's clients that fail their [ProgressCheck].
public final class SlowClientCheck {

    /// An end point that counts the bytes that its client has accepted. On any other, a response must be sent within
    /// the client timeout.
    interface Counting {
        long sent();
    }

    private final Connector connector;
    private final PortUsage usage;
    private Map<EndPoint, ProgressCheck> checks = new HashMap<>();

    private SlowClientCheck(Connector connector, PortUsage usage) {
        this.connector = connector;
        this.usage = usage;
    }

    /// Checks a started connector until it stops.
    public static void start(Connector connector, PortUsage usage) {
        new SlowClientCheck(connector, usage).schedule();
    }

    private void schedule() {
        connector.getScheduler().schedule(this::sweep, usage.patience().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void sweep() {
        if (!connector.isRunning()) {
            return;
        }
        Map<EndPoint, ProgressCheck> before = checks;
        checks = new HashMap<>();
        for (EndPoint endPoint : connector.getConnectedEndPoints()) {
            ProgressCheck check = checks.computeIfAbsent(
                    endPoint, _ -> before.containsKey(endPoint) ? before.get(endPoint) : new ProgressCheck());
            if (check.isTooSlow(sample(endPoint), usage.patience(), isPatientWith(endPoint))) {
                usage.clientWasTooSlow();
                endPoint.close();
            }
        }
        schedule();
    }

    // A v3 response holds little while it waits. A member's connections without HTTP/1.1 are those of gRPC.
    private boolean isPatientWith(EndPoint endPoint) {
        VerbatimConnection http = VerbatimConnection.on(endPoint);
        return (http == null ? usage.v3Requests.waits() : http.maySendSlowly)
                && usage.responseBytes.used() <= usage.responseBytes.most() / 2;
    }

    /// Gives the client of a request longer to read its response, while memory for responses is plenty.
    public static void allowSlowReading(Request request) {
        if (request.getConnectionMetaData().getConnection() instanceof VerbatimConnection http) {
            http.maySendSlowly = true;
            Request.addCompletionListener(request, _ -> http.maySendSlowly = false);
        }
    }

    private static Sample sample(EndPoint endPoint) {
        boolean writing = endPoint instanceof AbstractEndPoint socket
                && socket.getWriteFlusher().isPending();
        long sent = endPoint instanceof Counting counting ? counting.sent() : 0;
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

package io.muster.fleetd.api;

import io.muster.common.admission.ProgressCheck;
import io.muster.common.admission.ProgressCheck.Awaiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.internal.HttpConnection;

/// Disconnects the API's clients that fail their [ProgressCheck].
final class SlowClients {

    private final Server server;
    private volatile Duration timeout = Duration.ofSeconds(30);
    private Map<EndPoint, ProgressCheck> checks = new HashMap<>();

    SlowClients(Server server) {
        this.server = server;
    }

    void timeout(Duration next) {
        timeout = next;
    }

    /// Keeps Jetty's own idle timeout from ending a request before the client timeout. Call before the server starts.
    void extendIdleTimeouts() {
        for (Connector connector : server.getConnectors()) {
            if (connector instanceof AbstractConnector listener) {
                listener.setIdleTimeout(Math.max(listener.getIdleTimeout(), timeout.toMillis()));
            }
        }
    }

    /// Checks the started server until it stops.
    void start() {
        Duration interval = timeout;
        server.getScheduler().schedule(() -> sweep(interval), interval);
    }

    private void sweep(Duration elapsed) {
        Map<EndPoint, ProgressCheck> before = checks;
        checks = new HashMap<>();
        for (Connector connector : server.getConnectors()) {
            for (EndPoint endPoint : connector.getConnectedEndPoints()) {
                ProgressCheck check = before.getOrDefault(endPoint, new ProgressCheck());
                checks.put(endPoint, check);
                Connection inner = endPoint.getConnection() instanceof SslConnection tls
                        ? tls.getSslEndPoint().getConnection()
                        : endPoint.getConnection();
                if (inner instanceof HttpConnection http && check.isTooSlow(sample(endPoint, http), elapsed)) {
                    endPoint.close();
                }
            }
        }
        if (server.isRunning()) {
            start();
        }
    }

    private static ProgressCheck.Sample sample(EndPoint endPoint, HttpConnection http) {
        HttpParser parser = http.getParser();
        boolean idle = parser.isStart() && http.getMessagesIn() > 0;
        Awaiting awaiting = parser.inHeaderState() && !idle
                ? Awaiting.HEAD
                : parser.inContentState() && http.isFillInterested() ? Awaiting.BODY : Awaiting.NOTHING;
        boolean writing = endPoint instanceof AbstractEndPoint socket
                && socket.getWriteFlusher().isPending();
        return new ProgressCheck.Sample(awaiting, http.getMessagesIn(), http.getBytesIn(), writing, http.getBytesOut());
    }
}

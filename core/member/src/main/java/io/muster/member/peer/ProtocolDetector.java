package io.muster.member.peer;

import io.muster.http.server.FileDescriptors;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/// Tells links from HTTP, and limits the connections that are neither yet: in their TLS handshake, silent, or within
/// their hello. The oldest one makes room for a new one, so idle clients cannot lock out a member.
final class ProtocolDetector extends DetectorConnectionFactory {
    static final int OPENING_MAX = FileDescriptors.ofProcess().sideConnections();

    private final Duration timeout;

    // Guarded by this. Oldest first, each with its deadline.
    private final SequencedMap<EndPoint, Scheduler.Task> opening = new LinkedHashMap<>();

    ProtocolDetector(LinkAcceptor links, Duration clientTimeout) {
        super(links);
        // The longest that a request's head may take.
        this.timeout = clientTimeout.multipliedBy(2);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        EndPoint oldest = add(endPoint, connector.getScheduler().schedule(() -> closeIfOpening(endPoint), timeout));
        if (oldest != null) {
            closeIfOpening(oldest);
        }
        return super.newConnection(connector, endPoint);
    }

    // Returns the connection that has to make room.
    private synchronized @Nullable EndPoint add(EndPoint endPoint, Scheduler.Task deadline) {
        for (var each = opening.entrySet().iterator(); each.hasNext(); ) {
            var entry = each.next();
            if (!isOpening(entry.getKey())) {
                entry.getValue().cancel();
                each.remove();
            }
        }
        opening.put(endPoint, deadline);
        if (opening.size() <= OPENING_MAX) {
            return null;
        }
        var oldest = opening.pollFirstEntry();
        oldest.getValue().cancel();
        return oldest.getKey();
    }

    private static void closeIfOpening(EndPoint endPoint) {
        if (isOpening(endPoint)) {
            (endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint).close();
        }
    }

    // HTTP has the limits of its port.
    private static boolean isOpening(EndPoint endPoint) {
        Connection connection = endPoint.getConnection();
        return endPoint.isOpen()
                && !(connection instanceof ConnectionMetaData)
                && !(connection instanceof InboundLink link && link.hasHello());
    }
}

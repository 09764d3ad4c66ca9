package io.muster.http.client;

import io.muster.http.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;

/// Closes a client's connections to servers whose CA a rotation has dropped. Requests in flight get one interval to
/// end.
public final class DroppedCaSweep implements SslHandshakeListener {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final HttpClient client;
    private final ClientTls tls;
    private final Set<Verified> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private static final class Verified {
        final EndPoint endPoint;
        final SSLSession session;
        List<String> checkedWith = List.of();
        boolean dropped;

        Verified(Event handshake) {
            endPoint = handshake.getEndPoint();
            session = handshake.getSSLEngine().getSession();
        }
    }

    private DroppedCaSweep(HttpClient client, ClientTls tls) {
        this.client = client;
        this.tls = tls;
    }

    /// Does nothing without a cluster secret. The sweep ends with the client.
    public static void addTo(HttpClient client, ClientTls tls) {
        if (!tls.secrets().isEmpty()) {
            client.addBean(new DroppedCaSweep(client, tls));
        }
    }

    @Override
    public void handshakeSucceeded(Event event) {
        open.add(new Verified(event));
        if (!scheduled.getAndSet(true)) {
            client.getScheduler().schedule(this::sweep, INTERVAL);
        }
    }

    private void sweep() {
        List<String> secrets = tls.secrets();
        for (Verified connection : open) {
            if (connection.dropped) {
                // Closing only the end point would leave its request waiting.
                connection.endPoint.getConnection().close();
            } else if (!secrets.equals(connection.checkedWith)) {
                connection.checkedWith = secrets;
                connection.dropped = !tls.stillTrusts(connection.session);
            }
        }
        open.removeIf(connection -> !connection.endPoint.isOpen());
        client.getScheduler().schedule(this::sweep, INTERVAL);
    }
}

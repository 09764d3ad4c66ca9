package io.muster.fleetd.api;

import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.util.Optional;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/// The first protocol of connections from elsewhere: TLS when there are files for it, else plain HTTP. It may change
/// while the sockets are open, as they cannot be opened again.
final class Entrance extends AbstractConnectionFactory {
    private static final int CONNECTIONS_MAX = 500;

    // local clients do not count, so strangers cannot lock them out
    private final Budget connections = new Budget(CONNECTIONS_MAX + " connections", CONNECTIONS_MAX);
    private final HttpConnectionFactory http;
    private volatile ConnectionFactory first;

    Entrance(HttpConnectionFactory http) {
        super("entrance");
        this.http = http;
        this.first = http;
    }

    /// Reads the files, and applies them to new connections.
    void secure(Optional<TlsFiles> files) throws UnusableTls {
        first = files.isPresent() ? tls(files.get()) : http;
    }

    private ConnectionFactory tls(TlsFiles files) throws UnusableTls {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(files.context());
        // without authorities of its own, any site's certificate would do
        factory.setWantClientAuth(!files.authorities().isEmpty());
        SslConnectionFactory tls = new SslConnectionFactory(factory, http.getProtocol());
        // this would compare the requested host with the certificate, but any name is accepted
        tls.setEnsureSecureRequestCustomizer(false);
        try {
            tls.start();
        } catch (Exception e) {
            throw new IllegalStateException("TLS cannot be set up", e);
        }
        return tls;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        Connection connection = first.newConnection(connector, endPoint);
        Reservation place = connections.reserve();
        connection.addEventListener(new Connection.Listener() {
            @Override
            public void onOpened(Connection opened) {
                if (!place.grow(1)) {
                    endPoint.close();
                }
            }

            @Override
            public void onClosed(Connection closed) {
                place.close();
            }
        });
        return connection;
    }
}

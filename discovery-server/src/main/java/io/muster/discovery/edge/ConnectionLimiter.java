package io.muster.discovery.edge;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.ClientCounter;
import io.muster.http.server.PortUsage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.InetAddressSet;

/// The limiter of connections, in total and for each address. It answers excess connections with an error, and
/// closes them. Existing ones stay.
///
/// A trusted proxy has no limit for its address, since it serves many clients.
public final class ConnectionLimiter extends Handler.Wrapper implements Connection.Listener {
    // The number of excess connections of one address that get an answer. Further ones are closed at once.
    private static final int ANSWERED_MAX = 100;
    private static final long ANSWERED_IDLE_MILLIS = 1_000;

    private final PortUsage usage;
    private final int perAddress;
    private final InetAddressSet trusted;
    private final ClientCounter open = new ClientCounter();
    // A refused connection takes up to a second to close. If it counted, a client that retries would lock itself out.
    private final ClientCounter admitted = new ClientCounter();
    private final Map<Connection, ClientConnection> connections = new ConcurrentHashMap<>();
    private final Counter refused;

    /// @param client the address that is counted
    /// @param excess whether it is over the limit of its address
    /// @param admitted whether it is within both limits
    private record ClientConnection(InetAddress client, boolean excess, boolean admitted) {}

    /// @param usage counts the port's connections
    /// @param meters those that the load reports to
    public ConnectionLimiter(PortUsage usage, EdgeConfig config, MeterRegistry meters, Handler next) {
        super(next);
        this.usage = usage;
        this.trusted = config.trustedProxies();
        // The load knows the system's limit of file descriptors, and exposes it only as a metric.
        double all =
                meters.get("muster_limit").tag("limit", "connections").gauge().value();
        this.perAddress = config.port().perAddress().orElse(Math.max(1, (int) all / 2));
        this.refused = Counter.builder("muster_limit_refused")
                .description("What was refused beyond a limit, by limit.")
                .tag("limit", "connections-per-address")
                .register(meters);
    }

    @Override
    protected void doStart() throws Exception {
        super.doStart();
        for (Connector connector : getServer().getConnectors()) {
            connector.addEventListener(this);
        }
    }

    @Override
    public void onOpened(Connection connection) {
        // The connection inside TLS is counted instead.
        if (perAddress == 0
                || connection instanceof SslConnection
                || !ClientConnector.counted(connection).equals(connection)
                || !(connection.getEndPoint().getRemoteSocketAddress() instanceof InetSocketAddress from)
                || trusted.test(from.getAddress())) {
            return;
        }
        InetAddress client = ClientCounter.network(from.getAddress());
        int now = open.enter(client);
        boolean excess = admitted.enter(client) > perAddress;
        boolean admit = !excess && !usage.isSurplus(connection);
        if (!admit) {
            admitted.leave(client);
        }
        connections.put(connection, new ClientConnection(client, excess, admit));
        if (excess) {
            refused.increment();
            connection.getEndPoint().setIdleTimeout(ANSWERED_IDLE_MILLIS);
        }
        if (now > (long) perAddress + ANSWERED_MAX) {
            connection.getEndPoint().close();
        }
    }

    @Override
    public void onClosed(Connection connection) {
        ClientConnection closed = connections.remove(connection);
        if (closed != null) {
            open.leave(closed.client());
            if (closed.admitted()) {
                admitted.leave(closed.client());
            }
        }
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (usage.refuses(request, response, callback)) {
            return true;
        }
        Optional<String> cause = refusal(request.getConnectionMetaData().getConnection());
        if (cause.isEmpty()) {
            return super.handle(request, response, callback);
        }
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        new JsonError(503, "Service unavailable", cause.get()).write(response, callback);
        return true;
    }

    /// Why requests on a connection are rejected; empty when they are not.
    Optional<String> refusal(Connection connection) {
        ClientConnection known = connections.get(ClientConnector.counted(connection));
        return known == null || !known.excess()
                ? Optional.empty()
                : Optional.of(known.client().getHostAddress()
                        + " has reached the limit --max-connections-per-address=" + perAddress
                        + "; try again when some connections have closed");
    }
}

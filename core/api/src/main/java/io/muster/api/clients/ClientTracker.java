package io.muster.api.clients;

import io.muster.http.server.Exchange;
import io.muster.http.server.LineWriter;
import io.muster.http.server.RequestTarget;
import io.muster.traffic.Sender;
import io.muster.traffic.inventory.ClientInventory;
import io.muster.traffic.inventory.TrackedClient;
import io.muster.traffic.inventory.TrackedConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.jspecify.annotations.Nullable;

/// Enters the connections and HTTP requests of a client port in its inventory. Thread-safe.
public final class ClientTracker {
    private static final String KEYS = "/v2/keys";
    private static final Pattern WAIT = Pattern.compile("(^|&)wait=(1|t|T|true|True|TRUE)(&|$)");

    private final ClientInventory inventory = new ClientInventory(System::nanoTime);
    private final Map<EndPoint, TrackedConnection> connections = new ConcurrentHashMap<>();
    private final Map<Exchange, Watching> watches = new ConcurrentHashMap<>();
    private volatile @Nullable Server server;

    /// Lets it find the connections that have sent no request.
    void attachTo(Server port) {
        server = port;
    }

    /// The connection of a request, below any TLS and HTTP/2.
    public TrackedConnection connection(EndPoint endPoint) {
        EndPoint socket = endPoint;
        while (socket instanceof EndPoint.Wrapper layer) {
            socket = layer.unwrap();
        }
        TrackedConnection known = connections.get(socket);
        return known != null ? known : add(socket);
    }

    /// Counts a request when it ends, also if it is denied. A watch counts when it is [#served].
    ///
    /// @param user gives its user once that is identified; empty for none
    public void routed(Exchange exchange, Function<Exchange, String> user) {
        Request request = exchange.request();
        var counted = new Counted(
                exchange,
                connection(request.getConnectionMetaData().getConnection().getEndPoint()),
                Senders.of(request),
                user);
        if (isWatch(exchange)) {
            var watch = new Watching(counted);
            watches.put(exchange, watch);
            Request.addCompletionListener(request, _ -> watch.end());
        } else {
            Request.addCompletionListener(request, counted);
        }
    }

    /// Notes that a request has been admitted.
    public void served(Exchange exchange) {
        Watching watch = exchange.request().getMethod().equals("GET") ? watches.get(exchange) : null;
        if (watch != null) {
            watch.begin();
        }
    }

    ClientInventory inventory() {
        return inventory;
    }

    /// Call once a second.
    void tick() {
        watches.values().forEach(Watching::countEvents);
        inventory.tick();
    }

    /// Adds the connections that have sent no request, and removes any whose close went unnoticed.
    void sweep() {
        Server port = server;
        for (Connector connector : port == null ? List.<Connector>of() : List.of(port.getConnectors())) {
            for (EndPoint socket : connector.getConnectedEndPoints()) {
                TrackedConnection known = connections.get(socket);
                if (known == null || known.isUnused()) {
                    Senders.ofUnused(socket)
                            .ifPresent(sender -> connection(socket).openedBy(sender));
                }
            }
        }
        connections.keySet().stream().filter(socket -> !socket.isOpen()).forEach(this::remove);
    }

    private TrackedConnection add(EndPoint socket) {
        var fresh = new TrackedConnection(inventory);
        TrackedConnection earlier = connections.putIfAbsent(socket, fresh);
        if (earlier != null) {
            return earlier;
        }
        Connection connection = socket.getConnection();
        if (connection != null) {
            connection.addEventListener(new Connection.Listener() {
                @Override
                public void onClosed(Connection closed) {
                    remove(socket);
                }
            });
        }
        return fresh;
    }

    private void remove(EndPoint socket) {
        TrackedConnection removed = connections.remove(socket);
        if (removed != null) {
            removed.close();
        }
    }

    private static boolean isWatch(Exchange exchange) {
        if (!exchange.request().getMethod().equals("GET") || !exchange.path().startsWith(KEYS)) {
            return false;
        }
        String query = RequestTarget.of(exchange.request()).query();
        return query != null && WAIT.matcher(query).find();
    }

    private static String key(Exchange exchange) {
        return exchange.path().startsWith(KEYS) ? exchange.path().substring(KEYS.length()) : "";
    }

    private record Counted(
            Exchange exchange, TrackedConnection connection, Sender sender, Function<Exchange, String> user)
            implements Consumer<@Nullable Throwable> {
        TrackedClient countRequest() {
            TrackedClient client = connection.client(sender.as(user.apply(exchange)), !Senders.isForwarded(sender));
            client.request(exchange, (long) exchange.path().length() + exchange.bodyLength(), ClientTracker::key);
            return client;
        }

        @Override
        public void accept(@Nullable Throwable failure) {
            countRequest().sent(Response.getContentBytesWritten(exchange.response()));
        }
    }

    private final class Watching {
        private final Counted counted;
        private final AtomicLong events = new AtomicLong();

        // Guarded by this.
        private @Nullable TrackedClient client;

        Watching(Counted counted) {
            this.counted = counted;
            LineWriter.countDirectWrites(counted.exchange.request(), events);
        }

        synchronized void begin() {
            client = counted.countRequest();
            client.hold();
            client.watches(1);
        }

        synchronized void countEvents() {
            if (client != null) {
                client.sent(events.getAndSet(0));
            }
        }

        synchronized void end() {
            watches.remove(counted.exchange);
            if (client == null) {
                counted.accept(null);
                return;
            }
            client.sent(events.getAndSet(0) + Response.getContentBytesWritten(counted.exchange.response()));
            client.watches(-1);
            client.release();
        }
    }
}

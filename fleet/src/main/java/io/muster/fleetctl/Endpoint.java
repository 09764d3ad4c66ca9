package io.muster.fleetctl;

import io.muster.etcdctl.http.Connection;
import io.muster.etcdctl.http.Deadline;
import io.muster.etcdctl.http.TcpDialer;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Where a server listens.
///
/// It connects by methods of its own: to switch over its types, Java would have to make a class at each start.
sealed interface Endpoint {
    /// A unix socket.
    record Local(Path socket) implements Endpoint {
        @Override
        public Connection connect(Deadline limit, @Nullable SSLSocketFactory secureSockets) throws IOException {
            return StreamConnection.to(socket);
        }

        @Override
        public Connection connectThrough(SecureShell tunnel) throws CommandFailure {
            return tunnel.forwardTo(socket);
        }

        @Override
        public String authority() {
            return "localhost";
        }

        @Override
        public boolean secure() {
            return false;
        }
    }

    /// A port, with or without TLS.
    record Remote(String host, int port, boolean secure) implements Endpoint {
        @Override
        public Connection connect(Deadline limit, @Nullable SSLSocketFactory secureSockets) throws IOException {
            return Connection.of(TcpDialer.dial(host, port, secureSockets, limit));
        }

        @Override
        public Connection connectThrough(SecureShell tunnel) throws CommandFailure {
            return tunnel.forwardTo(authority());
        }

        @Override
        public String authority() {
            return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
        }
    }

    /// Opens a connection.
    ///
    /// @param secureSockets null for an endpoint without TLS
    Connection connect(Deadline limit, @Nullable SSLSocketFactory secureSockets) throws IOException;

    /// Opens a connection from the machine at the other end of the tunnel.
    Connection connectThrough(SecureShell tunnel) throws CommandFailure;

    /// Host and port as in a `Host` header.
    String authority();

    boolean secure();

    static Endpoint parse(String url) throws CommandFailure {
        int colon = url.indexOf("://");
        if (colon <= 0) {
            throw new CommandFailure("Unable to initialize client: URL scheme undefined\n\"" + url
                    + "\" needs one: unix:///var/run/fleet.sock or http://HOST:PORT");
        }
        String scheme = url.substring(0, colon);
        String rest = url.substring(colon + 3);
        return switch (scheme) {
            case "unix", "file" -> new Local(Path.of(rest));
            case "http" -> remote(url, rest, 80, false);
            case "https" -> remote(url, rest, 443, true);
            default ->
                throw new CommandFailure("Unable to initialize client: URL scheme \"" + scheme
                        + "\" is not supported: use unix, http or https");
        };
    }

    private static Remote remote(String url, String rest, int initialPort, boolean secure) throws CommandFailure {
        String authority = rest.split("/", 2)[0];
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = (hasPort ? authority.substring(0, colon) : authority).replaceAll("^\\[|]$", "");
        try {
            int port = hasPort ? Integer.parseInt(authority.substring(colon + 1)) : initialPort;
            if (!host.isEmpty() && port > 0 && port < 65536) {
                return new Remote(host, port, secure);
            }
        } catch (NumberFormatException _) {
            // told below, like a port out of range
        }
        throw new CommandFailure("Unable to initialize client: \"" + url + "\" has no valid host and port");
    }
}

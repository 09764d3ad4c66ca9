package io.muster.keyspace.server.web;

import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.muster.keyspace.server.tls.ServerTls;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The setup of every HTTP port of Muster: as lenient as Go's server, economical with memory, and patient
/// with waiting clients.
public final class HttpServerSetup {
    // Long enough for the connection pool of any client, but short enough that a stuck writer does not stay
    // forever.
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);
    private static final int HEADER_BYTES_MAX = 1 << 20;

    private HttpServerSetup() {}

    /// Applies the setup. The caller adds routes, handlers and addresses.
    public static void apply(JavalinConfig config) {
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        config.startup.startupWatcherEnabled = false;
        config.http.generateEtags = false;
        config.http.compressionStrategy = CompressionStrategy.NONE;
        config.router.ignoreTrailingSlashes = false;
        config.routes.exception(IOException.class, HttpServerSetup::answerBrokenBody);
        config.routes.exception(HttpException.RuntimeException.class, HttpServerSetup::answerBrokenBody);
        config.jetty.modifyHttpConfiguration(HttpServerSetup::beLenient);
        config.jetty.modifyServer(server -> {
            server.setErrorHandler(HttpServerSetup::answerError);
            server.setStopTimeout(0);
            server.setOpenEarly(false);
        });
    }

    /// The source of a server's listening socket.
    @FunctionalInterface
    public interface SocketSource {
        /// Starts to listen. Called once, when all handlers are ready.
        ServerSocketChannel open() throws IOException;
    }

    /// A listening socket and the TLS setup of its connections.
    ///
    /// @param tls null for plain connections
    public record Listener(SocketSource socket, @Nullable ServerTls tls) {
        /// A listener on a socket that is already bound.
        public static Listener on(ServerSocketChannel socket, @Nullable ServerTls tls) {
            return new Listener(() -> socket, tls);
        }
    }

    /// Serves on a socket that is opened as late as possible and closed with the server.
    public static void listen(JavalinConfig config, Listener listener) {
        config.jetty.addConnector((server, http) -> connector(server, http, listener, null));
    }

    /// Serves on several sockets, which share their limits.
    public static void listen(JavalinConfig config, List<Listener> listeners, PortUsage usage) {
        listen(config, listeners, usage, null);
    }

    /// The same for clients of HTTP/2, too.
    ///
    /// @param http2 null when the port does not serve them
    public static void listen(
            JavalinConfig config, List<Listener> listeners, PortUsage usage, @Nullable Http2Service http2) {
        config.jetty.modifyHttpConfiguration(http -> http.setRequestHeaderSize(usage.headerBytes()));
        config.jetty.modifyServer(server -> server.setErrorHandler((request, response, callback) -> {
            usage.refusedByJetty(status(request));
            return answerError(request, response, callback);
        }));
        for (Listener listener : listeners) {
            config.jetty.addConnector((server, http) -> {
                ServerConnector connector = connector(server, http, listener, usage);
                if (http2 != null) {
                    connector.addConnectionFactory(new Http2Clients(http2));
                }
                return connector;
            });
        }
    }

    // etcd parses paths itself, and serves requests with any host name.
    private static void beLenient(HttpConfiguration http) {
        http.setUriCompliance(UriCompliance.UNSAFE);
        http.setHttpCompliance(HttpCompliance.RFC7230.with(
                "lenient", HttpCompliance.Violation.MISMATCHED_AUTHORITY, HttpCompliance.Violation.UNSAFE_HOST_HEADER));
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(HEADER_BYTES_MAX);
        // Otherwise every connection that is used again keeps some 100 KB of header values.
        http.setHeaderCacheSize(0);
    }

    private static ServerConnector connector(
            Server server, HttpConfiguration http, Listener listener, @Nullable PortUsage usage) {
        ServerConnector connector = new ClientConnector(server, http, listener.socket(), listener.tls(), usage);
        connector.setIdleTimeout(IDLE_MAX.toMillis());
        return connector;
    }

    /// Responds to a body that ends early or has malformed chunks. Nothing after it can be read.
    private static void answerBrokenBody(Exception e, Context context) {
        context.header("Connection", "close");
        Routes.message(context, 400, e instanceof EOFException ? "unexpected EOF" : String.valueOf(e.getMessage()));
    }

    /// Responds to requests that Jetty itself rejects, such as one with a malformed request line.
    private static boolean answerError(Request request, Response response, Callback callback) {
        int status = status(request);
        Object message = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        String reason = HttpStatus.getMessage(status);
        // Jetty then closes the connection. Without a notice, the client would lose its next request.
        String detail = message == null || message.equals(reason) ? "" : ": " + message;
        PlainText.sendAndClose(status, status + " " + reason + detail, response, callback);
        return true;
    }

    private static int status(Request request) {
        return request.getAttribute(ErrorHandler.ERROR_STATUS) instanceof Integer code ? code : 500;
    }
}

package io.muster.http.server;

import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.jspecify.annotations.Nullable;

/// A connection that keeps the target of the current request as it was sent. Jetty rejects some paths that
/// etcd serves, such as those above the root or with a zero byte. It gets a harmless target instead.
sealed class VerbatimConnection extends HttpConnection permits Http2Requests.StreamConnection, TlsDetection {
    private static final String HARMLESS = "/";
    // Jetty's parser of targets is slow, and runs on a thread that serves other connections too.
    private static final int PARSED_CHARS_MAX = 8 << 10;
    private static final Duration SURPLUS_IDLE_MAX = Duration.ofSeconds(1);

    /// See [SlowClientCheck#allowSlowReading].
    volatile boolean maySendSlowly;

    /// How a connection counts towards the limit.
    private enum Place {
        NONE,
        TAKEN,
        /// A connection beyond the limit. It gets a response that says so, and is closed.
        SURPLUS
    }

    // One request is served at a time. Its thread gets it only after this was written.
    private String target = HARMLESS;

    // A client usually sends the same host each time: the last one it sent, and the one that Jetty got for
    // it.
    private String host = "";
    private @Nullable HttpField hostField;

    private final PortUsage usage;

    private final Budget places;
    private final HeadMemory head;

    // Set before anything is read. Another connection's thread may release it.
    private final AtomicReference<Place> place = new AtomicReference<>(Place.NONE);

    /// @param usage the usage of the port, which this connection counts towards
    VerbatimConnection(HttpConfiguration configuration, Connector connector, EndPoint endPoint, PortUsage usage) {
        super(configuration, connector, endPoint);
        this.usage = usage;
        ConnectionShares shares = PortUsage.sharesOf(endPoint);
        this.places = shares.of(usage.connections);
        this.head = new HeadMemory(shares.of(usage.headBytes), usage.connections.used());
    }

    /// The HTTP connection on an end point, with or without TLS; null when there is none yet.
    static @Nullable VerbatimConnection on(EndPoint endPoint) {
        Connection outer = endPoint.getConnection();
        Connection inner = outer instanceof SslConnection secured
                ? secured.getSslEndPoint().getConnection()
                : outer;
        return inner instanceof VerbatimConnection http ? http : null;
    }

    /// Whether a request arrived on a connection beyond the limit.
    static boolean isSurplus(Request request) {
        return request.getConnectionMetaData().getConnection() instanceof VerbatimConnection connection
                && connection.isSurplus();
    }

    boolean isSurplus() {
        return place.get() == Place.SURPLUS;
    }

    /// The host of a request, as its client wrote it; empty when there is none.
    static String host(Request request) {
        if (request.getConnectionMetaData().getConnection() instanceof VerbatimConnection connection) {
            return connection.host;
        }
        String host = request.getHeaders().get(HttpHeader.HOST);
        return host == null ? "" : host;
    }

    /// The connection whose place within the limits this one uses.
    Connection counted() {
        return this;
    }

    @Override
    public void onOpen() {
        VerbatimConnection oldest = usage.recent == null ? null : usage.recent.add(this);
        if (oldest != null) {
            // Jetty reports the close later, but the place is needed at once.
            oldest.releasePlace();
            oldest.getEndPoint().close();
        }
        if (!counted().equals(this)) {
            place.set(Place.NONE);
        } else if (places.enter()) {
            place.set(Place.TAKEN);
        } else if (usage.beginSurplus()) {
            place.set(Place.SURPLUS);
            getEndPoint().setIdleTimeout(SURPLUS_IDLE_MAX.toMillis());
        } else {
            getEndPoint().close();
            return;
        }
        super.onOpen();
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        releasePlace();
        if (usage.recent != null) {
            usage.recent.remove(this);
        }
        head.close();
    }

    private void releasePlace() {
        switch (place.getAndSet(Place.NONE)) {
            case NONE -> {}
            case TAKEN -> places.leave();
            case SURPLUS -> usage.endSurplus();
        }
    }

    @Override
    public void onFillable() {
        super.onFillable();
        // A line that is still incomplete.
        if (getParser().inHeaderState() && !head.covers(getParser().getHeaderLength())) {
            getEndPoint().close();
        }
    }

    /// Lets another connection with the same client count instead of this one.
    void passPlaceTo(Connection next) {
        Place held = place.getAndSet(Place.NONE);
        if (held != Place.NONE) {
            usage.passPlaceTo(next, held == Place.SURPLUS);
        }
        head.close();
    }

    String target() {
        return target;
    }

    @Override
    protected HttpStreamOverHTTP1 newHttpStream(String method, String uri, HttpVersion version) {
        target = uri;
        head.begin(uri);
        if (usage.recent != null) {
            usage.recent.used(this);
        }
        // Jetty treats CONNECT as a request for a tunnel. Here it is one of the rejected methods.
        boolean tunnel = HttpMethod.CONNECT.is(method);
        return new Lenient(tunnel ? "TUNNEL" : method, tunnel ? HARMLESS : acceptable(method, uri), version);
    }

    private static String acceptable(String method, String uri) {
        if (uri.length() > PARSED_CHARS_MAX) {
            if (!RequestTarget.parse(uri).path().startsWith("/")) {
                throw new HttpException.RuntimeException(400);
            }
            return HARMLESS;
        }
        if (isPlain(uri)) {
            return uri;
        }
        try {
            HttpURI.from(method, uri);
            return uri;
        } catch (IllegalArgumentException e) {
            return uri.startsWith("/") ? HARMLESS : uri;
        }
    }

    // The targets of most requests; all others are parsed twice.
    private static boolean isPlain(String uri) {
        for (int i = 0; i < uri.length(); i++) {
            char c = uri.charAt(i);
            boolean letterOrDigit = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!letterOrDigit && "/-_?=&".indexOf(c) < 0) {
                return false;
            }
        }
        return uri.startsWith("/") && !uri.contains("//");
    }

    /// The factory of these connections.
    static final class Factory extends HttpConnectionFactory {
        private final PortUsage usage;
        private final boolean detectsTls;

        /// @param usage the usage of the port
        /// @param detectsTls whether a client may begin a TLS handshake instead of a request
        Factory(HttpConfiguration configuration, PortUsage usage, boolean detectsTls) {
            super(configuration);
            this.detectsTls = detectsTls;
            this.usage = usage;
        }

        @Override
        public Connection newConnection(Connector connector, EndPoint endPoint) {
            HttpConfiguration http = getHttpConfiguration();
            VerbatimConnection connection =
                    switch (endPoint) {
                        case StreamEndPoint stream -> new Http2Requests.StreamConnection(http, connector, stream);
                        case SocketChannelEndPoint socket
                        when detectsTls -> new TlsDetection(http, connector, socket, usage);
                        default -> new VerbatimConnection(http, connector, endPoint, usage);
                    };
            return configure(connection, connector, endPoint);
        }
    }

    /// Treats an empty `Host` as absent, and rejects a malformed one, as etcd does. The host that a client
    /// meant has no effect here. So Jetty only gets plain names, because it answers others with 500.
    private final class Lenient extends HttpStreamOverHTTP1 {
        private static final Pattern POSSIBLE = Pattern.compile("[A-Za-z0-9!$%&'()*+,.:;=\\[\\]_~-]*");
        private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._-]+(:\\d{1,4})?");
        private static final HttpField ANY_HOST = new HttpField(HttpHeader.HOST, "localhost");

        Lenient(String method, String uri, HttpVersion version) {
            super(method, uri, version);
        }

        @Override
        public Runnable headerComplete() {
            requireRoom();
            return super.headerComplete();
        }

        private void requireRoom() {
            if (!head.covers(getParser().getHeaderLength())) {
                throw new HttpException.RuntimeException(503, usage.headBytes.refusal());
            }
        }

        @Override
        public void parsedHeader(HttpField field) {
            head.addField();
            requireRoom();
            if (field.getHeader() != HttpHeader.HOST) {
                super.parsedHeader(field);
                return;
            }
            String value = field.getValue() == null ? "" : field.getValue().strip();
            if (!value.equals(host)) {
                hostField = judged(value, field);
                host = value;
            }
            if (hostField != null) {
                super.parsedHeader(hostField);
            }
        }

        private static @Nullable HttpField judged(String value, HttpField field) {
            if (!POSSIBLE.matcher(value).matches()) {
                throw new HttpException.RuntimeException(400, "malformed Host header");
            }
            if (value.isEmpty()) {
                return null;
            }
            return PLAIN.matcher(value).matches() ? field : ANY_HOST;
        }
    }
}

package io.muster.fleetd.store;

import io.muster.client.MemberUnreachable;
import io.muster.client.TlsContexts;
import io.muster.common.net.TcpDialer;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The connection pool, which follows changes of the TLS files and of the local server's URL. Thread-safe.
public final class EtcdConnections {
    private final TlsContexts tls;
    private final Supplier<String> localUrl;

    // Guarded by this.
    private HttpClient http;
    private @Nullable HttpClient previous;
    private @Nullable URI local;
    private boolean closed;

    /// @param localUrl replaces every member's URL once it is not empty
    public EtcdConnections(TlsContexts tls, Supplier<String> localUrl) {
        // Without a context, a client reads all of the machine's CAs, which only https needs.
        this(client(TlsFiles.trustingNobody()), tls, localUrl);
    }

    /// The same with this client until TLS is needed.
    public EtcdConnections(HttpClient plain, TlsContexts tls, Supplier<String> localUrl) {
        this.http = plain;
        this.tls = tls;
        this.localUrl = localUrl;
    }

    /// Where to send a request for this member. A vanished file must not lead back to the plain ports.
    synchronized URI resolve(URI member) {
        String url = localUrl.get();
        if (!url.isEmpty()) {
            local = URI.create(url);
        }
        return local == null ? member : local;
    }

    synchronized HttpClient to(URI url) throws MemberUnreachable {
        if (closed || !url.getScheme().equals("https")) {
            return http;
        }
        try {
            SSLContext context = tls.current();
            if (!context.equals(http.sslContext())) {
                // Another thread may be about to use the current client, so that is shut down at the next change.
                shutDownPrevious();
                previous = http;
                http = client(context);
            }
            return http;
        } catch (UnusableTls e) {
            throw new MemberUnreachable(e.line());
        }
    }

    /// The reason of a failed request, with its likely cause.
    String explain(URI url, @Nullable Throwable failure) {
        String reason = Reason.of(failure);
        if (url.getScheme().equals("https")) {
            // The JDK's client may see the closed connection before the alert.
            return tls.explain(reason, failure)
                    + (reason.contains("received no bytes")
                            ? "; the server has stopped, or has rejected the client certificate"
                            : "");
        }
        return reason.indexOf(TcpDialer.TLS_ALERT) < 0 ? reason : TcpDialer.TLS_EXPECTED;
    }

    /// Requests under way still get their responses.
    synchronized void close() {
        closed = true;
        shutDownPrevious();
        http.shutdown();
    }

    private void shutDownPrevious() {
        if (previous != null) {
            previous.shutdown();
        }
    }

    private static HttpClient client(SSLContext context) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(context)
                .build();
    }
}

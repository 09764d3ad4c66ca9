package io.muster.http.client;

import io.muster.common.tls.TlsFiles;
import io.muster.http.tls.ClientTls;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/// The TLS of [ClientTls], which is set up for the first secure connection only. Reading the system's
/// authorities takes a while, and most servers are used without TLS.
final class LazyTls extends SslContextFactory.Client {
    private final ClientTls tls;

    LazyTls(ClientTls tls) {
        this.tls = tls;
        // Jetty requires a context when it starts, but uses it for no connection.
        setSslContext(TlsFiles.trustingNobody());
    }

    @Override
    public SSLEngine newSSLEngine(String host, int port) {
        return tls.engine(host, port);
    }

    @Override
    public SSLEngine newSSLEngine() {
        return tls.unixSocketEngine();
    }
}

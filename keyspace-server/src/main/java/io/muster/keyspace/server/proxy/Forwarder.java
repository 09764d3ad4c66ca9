package io.muster.keyspace.server.proxy;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.os.Reason;
import io.muster.http.client.BareClient;
import io.muster.http.client.DroppedCaSweep;
import io.muster.http.server.RequestTarget;
import io.muster.http.tls.ClientTls;
import java.util.UUID;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP client that forwards requests to the members, on connections that are kept open.
final class Forwarder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    static final String NAME_START = "muster-";

    private final MemberEndpoints endpoints;
    private final ProxySettings settings;
    private final ProxyMeters meters;
    private final String name = NAME_START + UUID.randomUUID();
    private final HttpClient http;
    private final ClientTls tls;

    Forwarder(MemberEndpoints endpoints, ProxySettings settings, ClientTls tls, MeterRegistry meters) {
        this.endpoints = endpoints;
        this.settings = settings;
        this.meters = new ProxyMeters(meters);
        this.http = BareClient.over(tls.forJetty(), "proxy-client", settings.dialTimeout());
        this.tls = tls;
        DroppedCaSweep.addTo(http, tls);
        http.getHttpClientTransport().setConnectionPoolFactory(MemberConnectionPool::new);
        http.setRequestBufferSize(16 << 10);
        http.setUseInputDirectByteBuffers(false);
        http.setUseOutputDirectByteBuffers(false);
    }

    void start() {
        try {
            http.start();
        } catch (Exception e) {
            throw new IllegalStateException("the proxy's HTTP client does not start", e);
        }
        // The client handles a member's response itself, including redirects.
        http.getProtocolHandlers().clear();
        http.getContentDecoderFactories().clear();
    }

    /// Forwards a request, and its response to the client.
    ///
    /// @param body the complete body; empty for none
    void forward(byte[] body, Request request, Response response, Callback callback) {
        forward(RequestTarget.of(request), body, request, response, callback);
    }

    /// The same, with another target than the client has written.
    void forward(RequestTarget target, byte[] body, Request request, Response response, Callback callback) {
        meters.received(request.getMethod());
        new ForwardedRequest(this, target, body, request, response, callback).begin();
    }

    /// The name of this proxy in `Via` headers.
    String name() {
        return name;
    }

    MemberEndpoints endpoints() {
        return endpoints;
    }

    ProxySettings settings() {
        return settings;
    }

    ProxyMeters meters() {
        return meters;
    }

    ClientTls tls() {
        return tls;
    }

    HttpClient http() {
        return http;
    }

    @Override
    public void close() {
        try {
            http.stop();
        } catch (Exception e) {
            LOG.warn("the proxy's HTTP client did not stop cleanly: {}", Reason.of(e));
        }
    }
}

package io.muster.keyspace.server.proxy;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.os.Reason;
import io.muster.http.client.BareClient;
import io.muster.http.client.DroppedCaSweep;
import io.muster.http.server.RequestTarget;
import io.muster.http.tls.ClaimedCertificates;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.Uncertified;
import java.net.InetSocketAddress;
import java.util.UUID;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP client that forwards requests to the members, on connections that are kept open.
final class Forwarder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    static final String NAME_START = "muster-";
    static final String LOOP = "this proxy has forwarded the request already";

    private final ForwardTargets endpoints;
    private final ProxySettings settings;
    private final ProxyMeters meters;
    private final String name = NAME_START + UUID.randomUUID();
    private final HttpClient http;
    private final ClientTls tls;

    Forwarder(ForwardTargets endpoints, ProxySettings settings, ClientTls tls, MeterRegistry meters) {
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

    /// Sets the headers that a member gets for a request.
    ///
    /// @param originChecked whether this proxy has checked the page's origin. The member would consider
    ///     this proxy's own pages foreign.
    void putHeaders(Request asked, boolean originChecked, HttpFields.Mutable headers) {
        HopByHopHeaders.copy(asked.getHeaders(), headers);
        RequestCertificates.passOn(asked, headers);
        ClaimedCertificates.passOn(asked.getConnectionMetaData().getConnection().getEndPoint(), headers);
        Uncertified.passOn(asked, headers);
        headers.remove(HttpHeader.HOST);
        headers.remove(HttpHeader.CONTENT_LENGTH);
        headers.remove(HttpHeader.EXPECT);
        if (originChecked) {
            headers.remove(HttpHeader.ORIGIN);
        }
        headers.add(HttpHeader.VIA, "1.1 " + name);
        if (asked.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress client) {
            String address = client.getAddress().getHostAddress();
            String prior = String.join(", ", asked.getHeaders().getValuesList("X-Forwarded-For"));
            headers.put("X-Forwarded-For", prior.isEmpty() ? address : prior + ", " + address);
        }
    }

    /// Records that a request to an endpoint has returned to this proxy.
    void leadsBack(String endpoint) {
        endpoints.failed(endpoint);
        LOG.warn(
                "the endpoint {} leads back to this proxy; set another --advertise-client-urls on its member",
                endpoint);
    }

    /// The name of this proxy in `Via` headers.
    String name() {
        return name;
    }

    ForwardTargets endpoints() {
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

package io.muster.keyspace.server.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.muster.keyspace.server.api.ClientSettings;
import io.muster.keyspace.server.web.EntryHandler;
import io.muster.keyspace.server.web.PortUsage;
import io.muster.keyspace.server.web.Redirect;
import io.muster.keyspace.server.web.RequestBody;
import io.muster.keyspace.server.web.RequestPath;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The handler of a proxy's requests: it checks them, serves a few itself and forwards the rest.
final class ProxyHandler extends EntryHandler {
    static final String METRICS = "/metrics";
    static final String CONFIG = "/v2/config/local/proxy";
    private static final Set<String> OWN = Set.of(METRICS, CONFIG);
    private static final byte[] NOTHING = {};

    private final Forwarder forwarder;
    private final boolean readonly;
    private final int maxRequestBytes;
    private final PortUsage usage;

    ProxyHandler(Forwarder forwarder, boolean readonly, PortUsage usage, ClientSettings clients) {
        super(usage, clients.hosts(), clients.corsOrigins());
        this.usage = usage;
        this.forwarder = forwarder;
        this.readonly = readonly;
        this.maxRequestBytes = clients.maxRequestBytes();
    }

    /// Responds to a request that cannot be forwarded, in etcd's words.
    static void refuse(int status, String message, Response response, Callback callback) {
        response.setStatus(status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        String json = JsonNodeFactory.instance
                .objectNode()
                .put("message", "httpproxy: " + message)
                .toString();
        response.write(true, ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)), callback);
    }

    @Override
    protected void enter(RequestPath path, Request request, Response response, Callback callback) {
        if (!path.isClean()) {
            Redirect.toClean(path, request, response, callback);
        } else if (readonly
                && !request.getMethod().equals("GET")
                && !path.decoded().equals(METRICS)) {
            answer(501, "", response, callback);
        } else if (OWN.contains(path.decoded())) {
            byThread(request, response, callback);
        } else {
            serve(request, response, callback);
        }
    }

    private void serve(Request request, Response response, Callback callback) {
        cors.allow(request, response);
        if (request.getMethod().equals("OPTIONS")) {
            answer(200, "", response, callback);
        } else if (request.getHeaders().getValuesList(HttpHeader.VIA).stream()
                .anyMatch(via -> via.endsWith(forwarder.name()))) {
            response.getHeaders().put(HttpHeader.VIA, forwarder.name());
            refuse(ForwardAttempt.LOOP_STATUS, "this proxy has forwarded the request already", response, callback);
        } else if (RequestBody.isPresent(request)) {
            RequestBody.read(request, response, maxRequestBytes, usage, new RequestBody.Reader() {
                @Override
                public void onBody(byte[] body) {
                    forwarder.forward(body, request, response, callback);
                }

                @Override
                public void onFault(RequestBody.Fault fault) {
                    refuseBody(fault, response, callback);
                }
            });
        } else {
            forwarder.forward(NOTHING, request, response, callback);
        }
    }

    private static void answer(int status, String text, Response response, Callback callback) {
        response.setStatus(status);
        response.write(true, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), callback);
    }

    private void refuseBody(RequestBody.Fault fault, Response response, Callback callback) {
        switch (fault) {
            case TOO_LARGE ->
                refuse(
                        413,
                        "the request body is larger than " + maxRequestBytes + " bytes; see --max-request-bytes",
                        response,
                        callback);
            case NO_ROOM -> refuse(503, usage.bodyRefusal(), response, callback);
            case BROKEN -> refuse(500, "failed to read request body: unexpected EOF", response, callback);
        }
    }
}

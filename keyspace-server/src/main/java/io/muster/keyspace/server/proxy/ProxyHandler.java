package io.muster.keyspace.server.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.muster.api.console.V3ConsoleRoutes;
import io.muster.api.keys.ClientSettings;
import io.muster.api.v2.ProbeRoutes;
import io.muster.api.v3.gateway.GatewayPaths;
import io.muster.api.v3.port.PortCalls;
import io.muster.grpc.V3MethodTable;
import io.muster.http.server.EntryHandler;
import io.muster.http.server.Exchange;
import io.muster.http.server.OpenTransfers;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Redirect;
import io.muster.http.server.Rejection;
import io.muster.http.server.RequestPath;
import io.muster.http.server.RequestTarget;
import io.muster.http.server.Routes;
import io.muster.http.server.WebSocket;
import io.muster.http.tls.Uncertified;
import io.muster.keyspace.wire.Diagnosis;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The handler of a proxy's requests: it checks them, serves a few itself and forwards the rest.
final class ProxyHandler extends EntryHandler {
    static final String METRICS = "/metrics";
    static final String CONFIG = "/v2/config/local/proxy";
    private static final Set<String> OWN = Set.of(METRICS, CONFIG, Diagnosis.PROXY_PATH);

    private final Forwarder forwarder;
    private final WebSocketForwarder webSockets;
    private final CallRules rules;
    private final ClientSettings clients;
    private final boolean gateway;
    private final OpenTransfers transfers;

    ProxyHandler(
            Routes routes,
            Forwarder forwarder,
            WebSocketForwarder webSockets,
            CallRules rules,
            PortUsage usage,
            ClientSettings clients,
            boolean gateway) {
        super(routes, usage, clients.hosts(), clients.corsOrigins());
        this.clients = clients;
        this.gateway = gateway;
        this.forwarder = forwarder;
        this.webSockets = webSockets;
        this.rules = rules;
        this.transfers = usage.transfers;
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
    protected @Nullable RequestPath prepare(RequestPath path, Request request, Response response, Callback callback) {
        if (!path.isClean()) {
            Redirect.toClean(path, request, response, callback);
            return null;
        }
        boolean isV3 = GatewayPaths.contains(path.decoded()) || V3ConsoleRoutes.contains(path.decoded());
        if (clients.closes(path.decoded()) || (!gateway && isV3)) {
            answer(404, "404 page not found\n", response, callback);
            return null;
        }
        Optional<String> uncertified = isV3 ? Uncertified.refusal(request) : Optional.empty();
        if (uncertified.isPresent()) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            refuse(403, uncertified.get(), response, callback);
            return null;
        }
        Optional<String> refusal = webSocketMethod(path.decoded(), request).flatMap(rules::refusal);
        if (refusal.isPresent()) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            refuse(501, refusal.get(), response, callback);
            return null;
        }
        if (rules.readonly()
                && !request.getMethod().equals("GET")
                && !path.decoded().equals(METRICS)
                && !(request.getMethod().equals("HEAD") && ProbeRoutes.contains(path.decoded()))
                && !GatewayPaths.isRead(path.decoded())) {
            // Jetty closes the connection if the body is still to come, so the client must not reuse it.
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            answer(501, "", response, callback);
            return null;
        }
        if (!OWN.contains(path.decoded())) {
            cors.allow(request, response);
        }
        return path;
    }

    /// Serves a request for any path but the proxy's own.
    void forward(Exchange exchange) {
        Request request = exchange.request();
        Response response = exchange.response();
        Callback callback = exchange.callback();
        if (request.getMethod().equals("OPTIONS")) {
            answer(200, "", response, callback);
        } else if (request.getHeaders().getValuesList(HttpHeader.VIA).stream()
                .anyMatch(via -> via.endsWith(forwarder.name()))) {
            response.getHeaders().put(HttpHeader.VIA, forwarder.name());
            refuse(ForwardAttempt.LOOP_STATUS, Forwarder.LOOP, response, callback);
        } else {
            webSocketMethod(exchange.path(), request)
                    .ifPresentOrElse(method -> webSockets.forward(exchange, method), () -> {
                        if (endsByItself(exchange.path(), request)) {
                            transfers.add(request);
                        }
                        forwarder.forward(exchange.body(), request, response, callback);
                    });
        }
    }

    private static boolean endsByItself(String path, Request request) {
        String method = GatewayPaths.contains(path) ? GatewayPaths.method(path) : null;
        if (method == null) {
            return path.startsWith("/v2/keys") && !LongPoll.waits(RequestTarget.of(request));
        }
        return PortCalls.isTransfer(method) || (V3MethodTable.isUnary(method) && !PortCalls.waitsForOthers(method));
    }

    // Any other request loses its Upgrade header on the way.
    private static Optional<String> webSocketMethod(String path, Request request) {
        return GatewayPaths.contains(path) && WebSocket.isRequested(request)
                ? Optional.ofNullable(GatewayPaths.method(path))
                : Optional.empty();
    }

    private static void answer(int status, String text, Response response, Callback callback) {
        response.setStatus(status);
        response.write(true, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), callback);
    }

    @Override
    protected void reject(Rejection rejection, Exchange exchange) {
        Response response = exchange.response();
        Callback callback = exchange.callback();
        String reason = exchange.explain(rejection);
        switch (rejection) {
            case TOO_LARGE -> refuse(413, reason + "; see --max-request-bytes", response, callback);
            case BROKEN -> refuse(500, "failed to read request body: " + reason, response, callback);
            case NO_ROOM, DEEP_PATH, DEEP_JSON -> refuse(rejection.status(), reason, response, callback);
        }
    }
}

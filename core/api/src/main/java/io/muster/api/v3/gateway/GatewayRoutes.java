package io.muster.api.v3.gateway;

import io.muster.api.v3.port.V3Port;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.Exchange;
import io.muster.http.server.PlainText;
import io.muster.http.server.Rejection;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.http.server.SlowClientCheck;
import io.muster.http.server.WebSocket;

/// The routes of the gateway. Adding them loads no protobuf class.
public final class GatewayRoutes implements RouteHandler {
    private final V3Port port;

    public GatewayRoutes(V3Port port) {
        this.port = port;
    }

    public void addTo(Routes routes) {
        Body body = Body.json(port.jsonBytes());
        for (String prefix : GatewayPaths.PREFIXES) {
            routes.add(new Route("POST", prefix + "*", Audience.V3_USERS, body), this);
            routes.add(new Route(Route.ANY_METHOD, prefix + "*", Audience.ANYONE, Body.IGNORED), this);
        }
    }

    @Override
    public void serve(Exchange exchange) {
        String method = GatewayPaths.method(exchange.path());
        SlowClientCheck.allowSlowReading(exchange.request());
        if (method == null) {
            PlainText.send(404, "Not Found\n", exchange.response(), exchange.callback());
        } else if (exchange.request().getMethod().equals("POST")) {
            GatewayCall.start(port, method, exchange);
        } else if (WebSocket.isRequested(exchange.request())) {
            WebSocketCall.start(port, method, exchange, port.jsonBytes());
        } else {
            Routes.refuseMethod(exchange, "POST");
        }
    }

    @Override
    public void reject(Rejection rejection, Exchange exchange) {
        GatewayErrors.reject(rejection, exchange);
    }
}

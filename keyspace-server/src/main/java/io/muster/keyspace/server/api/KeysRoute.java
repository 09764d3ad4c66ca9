package io.muster.keyspace.server.api;

import io.muster.admission.Audience;
import io.muster.admission.Body;
import io.muster.admission.Route;
import io.muster.keyspace.Key;
import io.muster.keyspace.server.web.Exchange;
import io.muster.keyspace.server.web.Rejection;
import io.muster.keyspace.server.web.RouteHandler;
import io.muster.keyspace.server.web.Routes;
import java.util.List;

/// The route `/v2/keys`, which checks each request against its caller's permissions.
record KeysRoute(KeysHandler keys, Authenticator authenticator) implements RouteHandler {

    private static final String PREFIX = "/v2/keys";

    void addTo(Routes routes, int maxRequestBytes) {
        for (String path : List.of(PREFIX + "/*", PREFIX)) {
            routes.add(new Route(Route.ANY_METHOD, path, Audience.KEY_USERS, Body.flat(maxRequestBytes)), this);
        }
    }

    @Override
    public void serve(Exchange exchange) {
        String written = exchange.path().substring(PREFIX.length());
        keys.serve(Key.of(written), asked -> authenticator.admits(Caller.of(exchange), written, asked), exchange);
    }

    @Override
    public boolean mayWrite(Exchange exchange) {
        return authenticator.admits(Caller.of(exchange), exchange.path().substring(PREFIX.length()), true, false);
    }

    @Override
    public void reject(Rejection rejection, Exchange exchange) {
        keys.reject(rejection, Key.of(exchange.path().substring(PREFIX.length())), exchange);
    }
}

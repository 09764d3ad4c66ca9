package io.muster.api.v2;

import io.muster.api.keys.KeysHandler;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.Exchange;
import io.muster.http.server.Rejection;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.keyspace.Key;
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

package io.muster.api.v2;

import io.muster.api.keys.KeyRequest;
import io.muster.api.keys.KeysHandler;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.Exchange;
import io.muster.http.server.Rejection;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.reserved.ReservedAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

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
        Key key = Key.of(written);
        keys.serve(key, new Rules(authenticator, exchange, written, key), exchange);
    }

    @Override
    public boolean mayWrite(Exchange exchange) {
        return authenticator.admits(Caller.of(exchange), exchange.path().substring(PREFIX.length()), true, false);
    }

    @Override
    public void reject(Rejection rejection, Exchange exchange) {
        keys.reject(rejection, Key.of(exchange.path().substring(PREFIX.length())), exchange);
    }

    private record Rules(Authenticator authenticator, Exchange exchange, String written, Key key)
            implements KeysHandler.Gate {
        @Override
        public boolean admits(KeyRequest asked) {
            return authenticator.admits(Caller.of(exchange), written, asked);
        }

        @Override
        public KeyRequest narrow(KeyRequest asked) {
            // A watch may outlast the reservation of its keys.
            if (!(asked instanceof KeyRequest.Follow)
                    && !authenticator.reserved().concerns(key)) {
                return asked;
            }
            Supplier<ReservedAccess> access = authenticator.reserved().of(exchange);
            ReservedAccess now = access.get();
            boolean recursive = Authenticator.isRecursive(asked);
            Optional<Key> closed = asked instanceof KeyRequest.Write write
                    ? now.barsWrite(key, recursive, write.command())
                    : now.barsRead(key, recursive);
            return switch (asked) {
                case KeyRequest.Refused _ -> asked;
                case KeyRequest _
                when closed.isPresent() ->
                    new KeyRequest.Refused(
                            new Failure(ErrorCode.UNAUTHORIZED, ReservedAccess.refusal(closed.get()), 0));
                case KeyRequest.Write _ -> asked;
                case KeyRequest.Fetch(Read read) -> new KeyRequest.Fetch(read.without(now.omitted(key)));
                case KeyRequest.Follow(WatchRequest watch) ->
                    now.equals(ReservedAccess.UNRESTRICTED)
                            ? asked
                            : new KeyRequest.Follow(watch.limitedTo(changed ->
                                    access.get().barsRead(changed, false).isEmpty()));
            };
        }
    }
}

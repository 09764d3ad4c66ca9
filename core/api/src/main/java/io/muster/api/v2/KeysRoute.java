package io.muster.api.v2;

import io.muster.api.clients.Caller;
import io.muster.api.clients.CallerLookup;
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
import java.util.List;
import java.util.Optional;

/// The route `/v2/keys`, which checks each request and each event of a watch against its caller's permissions.
record KeysRoute(KeysHandler keys, V2Rights rights, V3Admission v3) implements RouteHandler {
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
        keys.serve(
                v3.keyspace(exchange, key), key, new Rules(rights, CallerLookup.of(exchange), written, key), exchange);
    }

    @Override
    public boolean mayWrite(Exchange exchange) {
        String written = exchange.path().substring(PREFIX.length());
        return rights.allows(CallerLookup.of(exchange), new Need.Write(written, Key.of(written), false, null));
    }

    @Override
    public void reject(Rejection rejection, Exchange exchange) {
        keys.reject(rejection, Key.of(exchange.path().substring(PREFIX.length())), exchange);
    }

    private record Rules(V2Rights rights, Caller caller, String written, Key key) implements KeysHandler.Gate {
        @Override
        public KeyRequest admit(KeyRequest asked) {
            Need need = Need.of(written, key, asked);
            Optional<Forbidden> refusal = need == null ? Optional.empty() : rights.check(caller, need);
            if (refusal.isPresent()) {
                return new KeyRequest.Refused(
                        new Failure(ErrorCode.UNAUTHORIZED, refusal.get().message(), 0));
            }
            return switch (asked) {
                case KeyRequest.Refused _, KeyRequest.Write _ -> asked;
                case KeyRequest.Fetch(Read read) -> {
                    List<Key> omitted = rights.reservedFor(caller).omitted(key);
                    yield omitted.isEmpty() ? asked : new KeyRequest.Fetch(read.without(omitted));
                }
                // A watch that has lost its permission must get the event, which ends it.
                case KeyRequest.Follow(WatchRequest watch) ->
                    new KeyRequest.Follow(watch.limitedTo(changed -> isOpen(changed) || !mayWatch(watch)));
            };
        }

        @Override
        public boolean delivers(WatchRequest watch, Key changed) {
            return mayWatch(watch) && isOpen(changed);
        }

        private boolean mayWatch(WatchRequest watch) {
            return rights.allows(caller, new Need.Read(written, key, watch.recursive()));
        }

        private boolean isOpen(Key changed) {
            return rights.reservedFor(caller).barsRead(changed, false).isEmpty();
        }
    }
}

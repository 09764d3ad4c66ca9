package io.muster.discovery.http;

import io.muster.api.keys.ClientSettings;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.discovery.backend.Backend;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.Token;
import io.muster.http.server.Exchange;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Routes;
import io.muster.keyspace.Key;
import java.util.List;
import java.util.Set;
import org.eclipse.jetty.server.Request;

/// The routes of a token's keys, whose responses are those of the registry's keyspace. They are the public service's,
/// as recorded. The registry is also available under its own keys, for private discovery.
public final class TokenRoutes implements AutoCloseable {

    private static final String KEYS = "/v2/keys";

    private final TokenKeysHandler keys;
    private final Metrics metrics;

    public TokenRoutes(Backend backend, Registry registry, PortUsage usage, Metrics metrics) {
        this.keys = new TokenKeysHandler(backend, registry, ClientSettings.DEFAULT, usage);
        this.metrics = metrics;
    }

    /// Adds the routes.
    ///
    /// @param form the body that a write may have
    public void addTo(Routes routes, Body form) {
        for (String path : List.of("/{token}", "/{token}/")) {
            add(routes, path, form, Set.of("GET", "PUT"), (token, _) -> token.directory());
        }
        add(routes, "/{token}/_config/size", form, Set.of("GET"), (token, _) -> token.sizeKey());
        add(routes, "/{token}/{member}", form, Set.of("GET", "PUT", "DELETE"), (token, exchange) -> token.directory()
                .child(exchange.segment("member")));
        Set<String> all = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");
        // Clients may not list tokens, nor see hidden names beside them.
        routes.add(
                new Route(Route.ANY_METHOD, KEYS + Token.REGISTRY.path() + "/*", Audience.TOKEN_HOLDERS, form),
                exchange -> {
                    Key key = Key.of(exchange.path().substring(KEYS.length()));
                    Token.of(key)
                            .ifPresentOrElse(
                                    token -> serve(token, key, all, exchange), () -> PlainResponse.notFound(exchange));
                });
    }

    @Override
    public void close() {
        keys.close();
    }

    private interface KeyOf {
        Key in(Token token, Exchange exchange);
    }

    private void add(Routes routes, String path, Body form, Set<String> methods, KeyOf key) {
        Route route = new Route(Route.ANY_METHOD, path, Audience.TOKEN_HOLDERS, form);
        routes.add(route, exchange -> TokenRouter.isToken(route.segment("token", exchange.path())), exchange -> {
            Token token = new Token(exchange.segment("token"));
            serve(token, key.in(token, exchange), methods, exchange);
        });
    }

    private void serve(Token token, Key key, Set<String> methods, Exchange exchange) {
        Request request = exchange.request();
        if (methods.contains(request.getMethod())) {
            Request.addCompletionListener(
                    request, _ -> metrics.countToken(exchange.response().getStatus(), request.getMethod()));
            keys.serve(token, key, exchange);
        } else {
            PlainResponse.methodNotAllowed(exchange.response(), exchange.callback());
        }
    }
}

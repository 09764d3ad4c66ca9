package io.muster.api.console;

import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.page.AcceptHeader;
import io.muster.http.server.Exchange;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The routes of the console. Its pages exist only for browsers.
///
/// @param console called for each request, so that a member that no browser visits need not create it
public record ConsoleRoutes(Supplier<Console> console) implements RouteHandler {

    /// Adds the route of the files that v2 and v3 pages share.
    public void addAssetsTo(Routes routes) {
        routes.add(new Route("GET", "/assets/*", Audience.ANYONE, Body.IGNORED), this);
    }

    /// Adds the routes of the members and the v2 keys.
    ///
    /// @param maxRequestBytes the size limit of a key's form
    /// @param open whether the v2 API is served; otherwise `/` is left to the v3 pages
    public void addTo(Routes routes, int maxRequestBytes, BooleanSupplier open) {
        for (String path : List.of(Console.DASHBOARD, Console.DASHBOARD + "/*")) {
            page(routes, new Route("GET", path, Audience.ANYONE, Body.IGNORED));
        }
        routes.add(
                new Route("GET", "/", Audience.ANYONE_IDENTIFIED, Body.IGNORED),
                exchange -> isFromBrowser(exchange) && open.getAsBoolean(),
                this);
        for (String path : List.of(Console.LOG_IN, Console.LOG_OUT)) {
            page(routes, new Route("GET", path, Audience.ANYONE_IDENTIFIED, Body.IGNORED));
        }
        page(routes, new Route("POST", Console.LOG_IN, Audience.ANYONE_IDENTIFIED, Body.flat(Body.DEFAULT_BYTES)));
        page(routes, new Route("POST", Console.LOG_OUT, Audience.ANYONE, Body.IGNORED));
        for (String path : List.of(KeyLink.PREFIX, KeyLink.PREFIX + "/*")) {
            page(routes, new Route("GET", path, Audience.KEY_USERS, Body.IGNORED));
            page(routes, new Route("POST", path, Audience.KEY_USERS, Body.flat(maxRequestBytes)));
        }
    }

    @Override
    public void serve(Exchange exchange) {
        exchange.attach();
        console.get()
                .serve(exchange.path(), exchange.body(), exchange.request(), exchange.response(), exchange.callback());
    }

    @Override
    public boolean mayWrite(Exchange exchange) {
        exchange.attach();
        return console.get().mayWrite(exchange.path(), exchange.request());
    }

    private void page(Routes routes, Route route) {
        routes.add(route, ConsoleRoutes::isFromBrowser, this);
    }

    private static boolean isFromBrowser(Exchange exchange) {
        var headers = exchange.request().getHeaders();
        return AcceptHeader.asks(headers) || AcceptHeader.follows(headers);
    }
}

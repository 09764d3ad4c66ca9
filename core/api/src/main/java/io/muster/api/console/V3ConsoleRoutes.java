package io.muster.api.console;

import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.page.AcceptHeader;
import io.muster.http.page.PageSender;
import io.muster.http.server.Exchange;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import java.util.List;
import java.util.function.Supplier;

/// The routes of the console's v3 pages, which exist only for browsers. Adding them loads no protobuf class.
///
/// @param console gives the [V3Console] for each request, on a thread that may wait. Naming that type here would put
///     it into the CDS archive, and with it the protobuf classes that it needs.
public record V3ConsoleRoutes(Supplier<RouteHandler> console) implements RouteHandler {
    /// The list of keys. All other v3 pages are below it.
    public static final String PREFIX = "/kv";

    static final String KEY = PREFIX + "/key";
    static final String REVISION = PREFIX + "/revision";
    static final String SPACE = PREFIX + "/space";
    static final String LOG_IN = PREFIX + Console.LOG_IN;
    static final String LOG_OUT = PREFIX + Console.LOG_OUT;

    /// Whether a clean, decoded path belongs to these pages.
    public static boolean contains(String path) {
        return path.equals(PREFIX) || path.startsWith(PREFIX + "/");
    }

    /// Adds the routes. The page of the members serves `/` unless an earlier route does.
    public void addTo(Routes routes) {
        for (String path : List.of("/", PREFIX, KEY, REVISION, SPACE)) {
            page(routes, new Route("GET", path, Audience.V3_USERS, Body.IGNORED));
        }
        page(routes, new Route("POST", KEY, Audience.V3_USERS, Body.flat(Body.DEFAULT_BYTES)));
        page(routes, new Route("POST", LOG_IN, Audience.V3_USERS, Body.flat(64 << 10)));
        page(routes, new Route("POST", LOG_OUT, Audience.ANYONE, Body.IGNORED));
    }

    @Override
    public void serve(Exchange exchange) {
        PageSender.later(exchange.request(), exchange.response(), exchange.callback(), () -> console.get()
                .serve(exchange));
    }

    private void page(Routes routes, Route route) {
        routes.add(route, exchange -> AcceptHeader.asks(exchange.request().getHeaders()), this);
    }
}

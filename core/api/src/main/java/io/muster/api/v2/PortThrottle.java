package io.muster.api.v2;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.Dialect;
import io.muster.api.clients.Caller;
import io.muster.api.clients.CallerLookup;
import io.muster.api.console.ConsoleRoutes;
import io.muster.api.keys.TtlRefresh;
import io.muster.common.admission.Audience;
import io.muster.common.bytes.JsonWriter;
import io.muster.common.os.HeapShare;
import io.muster.host.loop.Scheduler;
import io.muster.http.page.AcceptHeader;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.ClientDisconnect;
import io.muster.http.server.Exchange;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.keyspace.ErrorCode;
import io.muster.member.MemberView;
import io.muster.traffic.limit.LimitProtocol;
import io.muster.traffic.limit.Throttle;
import io.muster.traffic.limit.Turn;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;

/// The request limits of a client port, and their application to HTTP routes. v3 calls share the [Throttle], but count
/// later, once their user is known.
final class PortThrottle {

    // Twice the memory of a gateway call, so that waiting calls take at most half of the budget for open calls.
    private static final int PLACE_BYTES = 24 << 10;
    private static final int PLACES_MAX = 8192;

    final Throttle throttle;

    private final Supplier<Dialect> syntax;
    private final Function<Exchange, String> pageUser;

    /// @param pageUser the user who is logged in to the console; empty for none
    PortThrottle(
            MemberView member,
            V2Rights rights,
            Supplier<Dialect> syntax,
            Function<Exchange, String> pageUser,
            PortUsage usage,
            MeterRegistry meters) {
        this.syntax = syntax;
        this.pageUser = pageUser;
        var room = new Throttle.Room(
                (int) Math.min(PLACES_MAX, HeapShare.V3_CALLS.bytes() / PLACE_BYTES), usage.bodyBytes.most() / 4);
        this.throttle = new Throttle(
                () -> member.cluster().clients().limits(), rights::isRootInEitherApi, room, Scheduler.SYSTEM);
        Gauge.builder("muster_throttle_waiting_requests", throttle, Throttle::waiting)
                .description("Requests that wait because of a client's request limit.")
                .register(meters);
        FunctionCounter.builder("muster_throttle_delayed_requests", throttle, Throttle::delayed)
                .description("Requests that were served after waiting for a client's request limit.")
                .register(meters);
        FunctionCounter.builder("muster_throttle_refused_requests", throttle, Throttle::refused)
                .description("Requests that were refused because of a client's request limit.")
                .register(meters);
    }

    /// Passes a request to its route when its limits allow, or refuses it.
    void serve(Exchange exchange, RouteHandler route) {
        if (throttle.isIdle() || exchange.route().audience() == Audience.V3_USERS || isProbe(exchange.path())) {
            route.serve(exchange);
            return;
        }
        Caller caller = CallerLookup.of(exchange);
        String loggedIn = route instanceof ConsoleRoutes ? pageUser.apply(exchange) : "";
        Caller acting = loggedIn.isEmpty() ? caller : caller.as(loggedIn);
        if (!throttle.appliesTo(acting.sender(), acting.provenName())
                || (route instanceof KeysRoute && TtlRefresh.is(exchange, syntax.get()))) {
            route.serve(exchange);
            return;
        }
        AtomicBoolean left = new AtomicBoolean();
        CompletableFuture<Turn> turn =
                throttle.enter(acting.sender(), exchange.body().length, Throttle.Wait.V2, left::get);
        if (turn.isDone()) {
            proceed(turn.join(), exchange, route);
            return;
        }
        exchange.request().addIdleTimeoutListener(_ -> turn.isDone());
        ClientDisconnect departure = ClientDisconnect.notice(exchange.request(), false, () -> left.set(true));
        var _ = turn.thenAccept(outcome -> ClientConnector.runWhereServed(exchange.request(), () -> {
            departure.cancel();
            if (left.get()) {
                exchange.callback().failed(new EofException("the client disconnected"));
                return;
            }
            try {
                proceed(outcome, exchange, route);
            } catch (RuntimeException e) {
                exchange.callback().failed(e);
            }
        }));
    }

    // A load balancer that probes with an application's certificate must not take the member for unhealthy.
    private static boolean isProbe(String path) {
        return path.equals("/health") || ProbeRoutes.contains(path);
    }

    private static void proceed(Turn turn, Exchange exchange, RouteHandler route) {
        switch (turn) {
            case Turn.Granted _
            when enablesAuth(exchange) ->
                respond(
                        403,
                        new JsonWriter()
                                .open()
                                .member("message", LimitProtocol.NO_SELF_PROMOTION)
                                .close(),
                        exchange);
            case Turn.Granted _ -> route.serve(exchange);
            case Turn.Refused refused -> {
                exchange.dropBody();
                var _ = refused.due()
                        .thenRun(() ->
                                ClientConnector.runWhereServed(exchange.request(), () -> refuse(refused, exchange)));
            }
        }
    }

    // After a 5xx, etcd's v2 client would try all other members, and then report that they have no leader.
    private static void refuse(Turn.Refused refused, Exchange exchange) {
        Response response = exchange.response();
        response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        if (AcceptHeader.asks(exchange.request().getHeaders())) {
            PlainText.send(429, refused.text() + "\n", response, exchange.callback());
            return;
        }
        // Clients of the other APIs show only the message.
        boolean forKeys = exchange.route().audience() == Audience.KEY_USERS;
        JsonWriter json = new JsonWriter()
                .open()
                .member("errorCode", ErrorCode.RAFT_INTERNAL.number())
                .member("message", forKeys ? Turn.TOO_MANY : refused.text())
                .member("cause", refused.reason())
                .member("index", 0)
                .close();
        respond(429, json, exchange);
    }

    private static boolean enablesAuth(Exchange exchange) {
        return exchange.request().getMethod().equals("PUT")
                && exchange.route().path().equals("/v2/auth/enable");
    }

    private static void respond(int status, JsonWriter json, Exchange exchange) {
        exchange.response().setStatus(status);
        exchange.response().getHeaders().put(HttpHeader.CONTENT_TYPE, Routes.JSON);
        exchange.response().write(true, ByteBuffer.wrap(json.toByteArray()), exchange.callback());
    }
}

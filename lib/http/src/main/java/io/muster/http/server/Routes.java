package io.muster.http.server;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.jetty.http.HttpHeader;

/// The routes of an HTTP port. The first one that matches serves a request, and [Route] describes the paths.
public final class Routes {
    public static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";

    /// What serves a request that matches no route.
    static final RouteTable.Entry<Exchange, RouteHandler> NOT_FOUND = new RouteTable.Entry<>(
            new Route(Route.ANY_METHOD, "/*", Audience.ANYONE, Body.IGNORED),
            _ -> true,
            exchange -> PlainText.send(404, "404 page not found\n", exchange.response(), exchange.callback()));

    final Gatekeeper gatekeeper;
    private volatile RouteTable<Exchange, RouteHandler> table;

    /// @param port the port's name in the log
    public Routes(String port, Gatekeeper gatekeeper) {
        this.gatekeeper = gatekeeper;
        this.table = new RouteTable<>(port, gatekeeper.audiences());
    }

    /// Serves other routes from now on. They must be complete, and have this port's gatekeeper.
    public void replaceWith(Routes other) {
        if (!other.gatekeeper.equals(gatekeeper)) {
            throw new IllegalArgumentException("the routes belong to another port");
        }
        table = other.table;
    }

    /// Adds a route that never blocks.
    public void add(Route route, RouteHandler handler) {
        table.add(route, handler);
    }

    /// Adds a route that never blocks, for requests that also meet a condition.
    public void add(Route route, Predicate<Exchange> when, RouteHandler handler) {
        table.add(route, when, handler);
    }

    /// Adds a route that runs on a worker thread.
    public void addBlocking(Route route, Handler handler) {
        addWorker(route, new WorkerRoute(handler, null));
    }

    private void addWorker(Route route, WorkerRoute worker) {
        // Servlet paths cannot contain control characters.
        table.add(route, exchange -> exchange.path().chars().allMatch(c -> c >= ' '), worker);
    }

    /// Serves a path without a body on a worker thread. As in etcd, other methods get 405 and the allowed ones.
    ///
    /// @param allow the methods, separated by commas, as in the `Allow` header
    public void serve(String path, String allow, Audience audience, Handler handler) {
        serve(path, allow, audience, Body.IGNORED, handler);
    }

    /// The same for a path that accepts a body.
    public void serve(String path, String allow, Audience audience, Body body, Handler handler) {
        serve(path, allow, method -> new Route(method, path, audience, body), handler);
    }

    /// The same for one method of a protocol that has its own format of errors.
    public void serve(Route route, Handler handler, BiConsumer<Rejection, Exchange> rejections) {
        addWorker(route, new WorkerRoute(handler, rejections));
        refuseOtherMethods(route.path(), route.method());
    }

    /// Serves a path that anyone may GET, and only the administrator may change, with JSON.
    public void servePublicReads(String path, String allow, Handler handler) {
        serve(
                path,
                allow,
                method -> method.equals("GET")
                        ? new Route(method, path, Audience.ANYONE, Body.IGNORED)
                        : new Route(method, path, Audience.ADMIN, Body.JSON),
                handler);
    }

    private void serve(String path, String allow, Function<String, Route> ofMethod, Handler handler) {
        for (String method : allow.split(",", -1)) {
            addBlocking(ofMethod.apply(method), handler);
        }
        refuseOtherMethods(path, allow);
    }

    private void refuseOtherMethods(String path, String allow) {
        add(
                new Route(Route.ANY_METHOD, path, Audience.ANYONE, Body.IGNORED),
                exchange -> refuseMethod(exchange, allow));
    }

    RouteTable.Entry<Exchange, RouteHandler> find(Exchange exchange) {
        var entry = table.find(exchange.request().getMethod(), exchange.path(), exchange);
        return entry == null ? NOT_FOUND : entry;
    }

    public static void text(Context context, int status, String text) {
        context.status(status).contentType(TEXT).result(text);
    }

    /// The writer of a response's body.
    public interface BodyWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    /// Sends a body from a virtual thread, so that a client that does not read holds no worker.
    public static void stream(Context context, BodyWriter body) {
        context.future(() -> CompletableFuture.runAsync(
                () -> {
                    try {
                        body.writeTo(context.outputStream());
                    } catch (IOException | UncheckedIOException _) {
                        // The client has disconnected.
                    }
                },
                Thread::startVirtualThread));
    }

    /// Responds when a result is known. Sending may block, so it never runs on the thread that completes the result,
    /// which may be the Raft engine's.
    public static <T> void respondWhen(Context context, CompletableFuture<T> result, Consumer<T> respond) {
        context.future(() -> result.thenAcceptAsync(respond, Thread::startVirtualThread));
    }

    /// Responds with an error message, in the format of the APIs other than the keys API.
    public static void message(Context context, int status, String message) {
        context.status(status).json(Map.of("message", message));
    }

    /// Responds with 405 and the allowed methods.
    public static void refuseMethod(Exchange exchange, String allow) {
        exchange.response().getHeaders().put(HttpHeader.ALLOW, allow);
        PlainText.send(405, "Method Not Allowed\n", exchange.response(), exchange.callback());
    }
}

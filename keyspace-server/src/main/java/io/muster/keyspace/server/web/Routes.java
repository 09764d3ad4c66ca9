package io.muster.keyspace.server.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import java.util.List;
import java.util.Map;

/// Javalin routes that behave like etcd's: a known path rejects other methods with 405 and lists the allowed
/// ones.
public final class Routes {
    public static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";

    private static final List<HandlerType> METHODS = List.of(
            HandlerType.GET,
            HandlerType.HEAD,
            HandlerType.POST,
            HandlerType.PUT,
            HandlerType.PATCH,
            HandlerType.DELETE,
            HandlerType.TRACE);

    private final RoutesConfig routes;

    public Routes(RoutesConfig routes) {
        this.routes = routes;
    }

    /// Serves a path.
    ///
    /// @param allow its methods, separated by commas, as in the `Allow` header
    public void serve(String path, String allow, Handler handler) {
        List<String> allowed = List.of(allow.split(",", -1));
        for (HandlerType method : METHODS) {
            routes.addHttpHandler(
                    method, path, allowed.contains(method.name()) ? handler : context -> refuse(context, allow));
        }
    }

    /// Serves a path for all methods. The handler decides which ones are allowed.
    public void serveAll(String path, Handler handler) {
        METHODS.forEach(method -> routes.addHttpHandler(method, path, handler));
    }

    public static void text(Context context, int status, String text) {
        context.status(status).contentType(TEXT).result(text);
    }

    /// Responds with an error message, in the format of the APIs other than the keys API.
    public static void message(Context context, int status, String message) {
        context.status(status).json(Map.of("message", message));
    }

    public static void refuse(Context context, String allow) {
        context.header("Allow", allow);
        text(context, 405, "Method Not Allowed\n");
    }
}

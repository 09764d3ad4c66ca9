package io.muster.http.server;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import io.muster.common.admission.Budget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/// A route that may block: a Javalin handler on a worker thread. Javalin has no routes of its own, so it reaches only
/// the handler that admission has chosen.
///
/// @param rejections null for the port's format
record WorkerRoute(Handler handler, @Nullable BiConsumer<Rejection, Exchange> rejections) implements RouteHandler {

    // Smaller responses fit into the connection's buffer, which Jetty sends without a thread.
    private static final int COUNTED_BYTES = 32 << 10;

    /// Makes Javalin run the handler of each request's route.
    static void install(JavalinConfig config) {
        config.jetty.modifyHttpConfiguration(http -> {
            http.setOutputBufferSize(COUNTED_BYTES);
            http.setOutputAggregationSize(COUNTED_BYTES);
        });
        // Unlike an endpoint, this runs for every method and path.
        config.routes.before(context -> {
            Exchange exchange = Exchange.of(context);
            ((WorkerRoute) exchange.handler()).handler.handle(context);
            sendIfLarge(context, exchange);
            context.skipRemainingHandlers();
        });
    }

    @Override
    public void serve(Exchange exchange) {
        exchange.attach();
        exchange.request().getComponents().getExecutor().execute(() -> {
            try {
                // Not on the connection's thread, because parsing a long path is slow.
                Request request = new Admitted(exchange);
                Response response = new ContentTypeAsWritten(request, exchange.response());
                if (!exchange.port().getHandler().handle(request, response, exchange.callback())) {
                    Response.writeError(request, response, exchange.callback(), 404);
                }
            } catch (Exception e) {
                Response.writeError(exchange.request(), exchange.response(), exchange.callback(), e);
            }
        });
    }

    @Override
    public void reject(Rejection rejection, Exchange exchange) {
        if (rejections == null) {
            RouteHandler.super.reject(rejection, exchange);
        } else {
            rejections.accept(rejection, exchange);
        }
    }

    private static void sendIfLarge(Context context, Exchange exchange) throws IOException {
        InputStream result = context.resultInputStream();
        if (result == null || result.available() < COUNTED_BYTES) {
            return;
        }
        Budget budget = exchange.shareOf(exchange.usage().responseBytes);
        if (exchange.hold(budget, result.available() + COUNTED_BYTES)) {
            byte[] body = result.readAllBytes();
            context.result("");
            Routes.stream(context, out -> out.write(body));
        } else {
            context.header("Retry-After", "1");
            Routes.text(context, 503, budget.refusal() + "\n");
        }
    }

    /// A request whose body has arrived, with a path that servlets accept. They reject encoded characters that could
    /// make a path ambiguous; a cleaned and decoded path has none. Javalin must see the method that was admitted,
    /// so the header that would override it is removed.
    private static final class Admitted extends Request.Wrapper {
        private final HttpURI uri;
        private final HttpFields headers;
        private Content.Chunk next;

        Admitted(Exchange exchange) {
            super(exchange.request());
            String query = RequestTarget.of(exchange.request()).query();
            uri = HttpURI.build(exchange.request().getHttpURI())
                    .pathQuery(new RequestPath(exchange.path()).location(query))
                    .asImmutable();
            headers = HttpFields.build(exchange.request().getHeaders())
                    .remove(Header.X_HTTP_METHOD_OVERRIDE)
                    .asImmutable();
            next = Content.Chunk.from(ByteBuffer.wrap(exchange.body()), true);
        }

        @Override
        public HttpURI getHttpURI() {
            return uri;
        }

        @Override
        public HttpFields getHeaders() {
            return headers;
        }

        @Override
        public Content.Chunk read() {
            Content.Chunk chunk = next;
            next = Content.Chunk.EOF;
            return chunk;
        }

        @Override
        public void demand(Runnable demandCallback) {
            demandCallback.run();
        }
    }
}

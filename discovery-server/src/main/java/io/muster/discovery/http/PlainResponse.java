package io.muster.discovery.http;

import io.javalin.http.Context;
import io.muster.http.server.Exchange;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.wire.EventJson;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Responses outside the keyspace, identical to those of Go's HTTP server.
public final class PlainResponse {
    static final String TEXT = "text/plain; charset=utf-8";

    static final String JSON = "application/json";

    private static final String NOT_FOUND = "404 page not found";

    private PlainResponse() {}

    /// An error in one line of text.
    static void error(Context context, int status, String line) {
        context.status(status)
                .header("X-Content-Type-Options", "nosniff")
                .contentType(TEXT)
                .result(line + "\n");
    }

    public static void notFound(Exchange exchange) {
        notFound(exchange.response(), exchange.callback());
    }

    static void notFound(Response response, Callback callback) {
        response.setStatus(404);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, TEXT);
        response.getHeaders().put("X-Content-Type-Options", "nosniff");
        Content.Sink.write(response, true, NOT_FOUND + "\n", callback);
    }

    static void methodNotAllowed(Response response, Callback callback) {
        response.setStatus(405);
        response.write(true, null, callback);
    }

    /// An error in etcd's form. Nodes give up at answers that are not JSON.
    static void failure(Failure failure, Response response, Callback callback) {
        response.setStatus(failure.code().status());
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, JSON);
        response.write(true, ByteBuffer.wrap(EventJson.write(failure)), callback);
    }

    /// The response while the registry is unavailable. Nodes retry after every status 5xx.
    public static void unavailable(Exception cause, Context context) {
        failure(context, new Failure(ErrorCode.RAFT_INTERNAL, String.valueOf(cause.getMessage()), 0));
    }

    /// An error in etcd's form, from a worker thread.
    static void failure(Context context, Failure failure) {
        context.status(failure.code().status()).contentType(JSON).result(EventJson.write(failure));
    }
}

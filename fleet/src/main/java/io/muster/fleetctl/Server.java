package io.muster.fleetctl;

import io.muster.client.HttpRequest;
import io.muster.client.MemberUnreachable;
import io.muster.client.socket.HttpExchange;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A server that answers by HTTP.
///
/// @param timeout the time for one request
/// @param trace the stream for a line about each request; null for none
record Server(Dialer dialer, Duration timeout, @Nullable PrintStream trace) {
    /// Sends a request.
    ///
    /// @param authorization the value of that header; empty for none
    /// @throws IOException with the reason when there is no answer
    HttpResponse send(HttpRequest request, String authorization) throws IOException, CommandFailure {
        if (trace != null) {
            String body = request.body();
            trace.println("DEBUG " + request.method() + " " + request.target() + (body.isEmpty() ? "" : " " + body));
        }
        String host = dialer.authority();
        Deadline limit = Deadline.in(timeout);
        boolean connected = false;
        try (HttpExchange exchange = new HttpExchange(dialer.dial(limit))) {
            connected = true;
            return exchange.run(host, request.bytes(host, "", "", authorization), limit, limit);
        } catch (IOException e) {
            String reason =
                    limit.hasPassed() ? "no answer within " + timeout.toMillis() / 1000.0 + " s" : dialer.explain(e);
            throw connected ? new IOException(reason, e) : new MemberUnreachable(reason);
        }
    }

    /// The text as a part of a path, a query or a form.
    static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}

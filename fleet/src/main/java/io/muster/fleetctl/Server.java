package io.muster.fleetctl;

import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.cluster.MemberUnreachable;
import io.muster.etcdctl.http.Deadline;
import io.muster.etcdctl.http.HttpExchange;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.server.process.Reason;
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
            String reason = limit.hasPassed() ? "no answer within " + timeout.toMillis() / 1000.0 + " s" : Reason.of(e);
            throw connected ? new IOException(reason, e) : new MemberUnreachable(reason);
        }
    }

    /// The text as a part of a path, a query or a form.
    static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}

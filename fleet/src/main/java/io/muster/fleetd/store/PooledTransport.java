package io.muster.fleetd.store;

import io.muster.client.HttpRequest;
import io.muster.client.MemberUnreachable;
import io.muster.client.Transport;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The transport over the JDK's keep-alive connections.
///
/// @param timeout for the response headers of one member
record PooledTransport(EtcdConnections connections, Duration timeout, Optional<String> authorization)
        implements Transport<URI, InterruptedException> {
    @Override
    public HttpResponse send(URI given, HttpRequest request, Deadline deadline)
            throws IOException, InterruptedException {
        URI member = connections.resolve(given);
        HttpClient http = connections.to(member);
        try {
            if (!request.longPoll()) {
                return complete(http.send(build(member, request, timeout), BodyHandlers.ofByteArray()));
            }
            var head = http.send(build(member, request, timeout), BodyHandlers.ofInputStream());
            return new HttpResponse(head.uri().toString(), head.statusCode(), headers(head.headers()), head.body());
        } catch (IOException e) {
            throw failure(member, e);
        }
    }

    @Override
    public String serverError(URI member, int status) {
        return Transport.super.serverError(connections.resolve(member), status);
    }

    /// The complete response; empty when it takes longer than `limit`.
    Optional<HttpResponse> poll(URI given, HttpRequest request, Duration limit)
            throws IOException, InterruptedException {
        URI member = connections.resolve(given);
        var pending = connections
                .to(member)
                .sendAsync(build(member, request, limit.plusSeconds(1)), BodyHandlers.ofByteArray());
        try {
            return Optional.of(complete(pending.get(limit.toMillis(), TimeUnit.MILLISECONDS)));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw failure(member, e.getCause());
        } finally {
            pending.cancel(true);
        }
    }

    private java.net.http.HttpRequest build(URI member, HttpRequest request, Duration limit) {
        URI url = URI.create(member.toString().replaceAll("/+$", "") + request.target());
        var builder = java.net.http.HttpRequest.newBuilder(url).timeout(limit);
        authorization.ifPresent(value -> builder.header("Authorization", value));
        if (!request.body().isEmpty()) {
            builder.header("Content-Type", request.contentType());
        }
        return builder.method(request.method(), BodyPublishers.ofString(request.body()))
                .build();
    }

    private static HttpResponse complete(java.net.http.HttpResponse<byte[]> all) {
        return new HttpResponse(all.uri().toString(), all.statusCode(), headers(all.headers()), all.body());
    }

    private static Map<String, String> headers(HttpHeaders headers) {
        return headers.map().keySet().stream()
                .collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> headers.firstValue(name)
                        .orElse("")));
    }

    // The JDK's ConnectException has no message.
    private IOException failure(URI member, @Nullable Throwable cause) {
        return cause instanceof ConnectException
                ? new MemberUnreachable(member + ": cannot connect")
                : new IOException(member + ": " + connections.explain(member, cause), cause);
    }
}

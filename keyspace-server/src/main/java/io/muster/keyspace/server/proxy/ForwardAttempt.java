package io.muster.keyspace.server.proxy;

import io.muster.http.client.Authority;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/// An attempt to forward a request to one member.
final class ForwardAttempt implements Response.AsyncContentListener {
    private static final int PART_BYTES = 64 << 10;
    static final int LOOP_STATUS = 508;

    private final ForwardedRequest forwarding;
    private final Forwarder forwarder;
    private final String endpoint;
    private final Request sent;
    private volatile boolean begun;
    private volatile boolean wanted;

    // Guarded by this.
    private Scheduler.@Nullable Task stuck;
    private boolean allSent;

    ForwardAttempt(ForwardedRequest forwarding, Forwarder forwarder, URI endpoint, String target) {
        this.forwarding = forwarding;
        this.forwarder = forwarder;
        this.endpoint = endpoint.toString();
        this.sent = request(forwarder.http(), endpoint)
                // Jetty sends a target that it cannot parse unchanged, but would drop a fragment.
                .path(target.replace("#", "%23"))
                .method(forwarding.request().getMethod())
                .tag(forwarder.tls().secrets())
                .idleTimeout(forwarder.settings().readTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .headers(headers -> forwarder.putHeaders(forwarding.request(), !forwarding.isRead(), headers));
        if (forwarding.body().length > 0) {
            sent.body(new BytesRequestContent(null, parts(forwarding.body())));
        }
    }

    /// The client URL of the member.
    String endpoint() {
        return endpoint;
    }

    void send() {
        sent.onRequestBegin(_ -> {
                    begun = true;
                    expectProgress();
                })
                .onRequestContent((_, _) -> expectProgress())
                .onRequestSuccess(_ -> expectNothing())
                .onRequestFailure((_, _) -> expectNothing())
                .onResponseHeaders(head -> {
                    wanted = forwarding.onHead(head);
                })
                .onResponseContentAsync(this)
                .send(this::onComplete);
    }

    /// Closes the connection. The failure is reported like any other.
    void abort() {
        // Jetty logs no stack trace for this type.
        var _ = sent.abort(new EofException("the client disconnected"));
    }

    /// Whether the cluster secrets have changed since it began, so that its end says nothing about the member.
    boolean predatesRotation() {
        return !forwarder.tls().secrets().equals(sent.getTag());
    }

    /// Whether certainly nothing has reached the member.
    boolean isUnsent() {
        return !begun;
    }

    /// Whether the response shows that this proxy has already forwarded the request.
    static boolean isLoop(int status, HttpFields headers) {
        String via = headers.get(HttpHeader.VIA);
        return status == LOOP_STATUS && via != null && via.startsWith(Forwarder.NAME_START);
    }

    @Override
    public void onContent(Response head, Content.Chunk chunk, Runnable next) {
        ByteBuffer buffer = chunk.getByteBuffer();
        byte[] part = new byte[wanted ? buffer.remaining() : 0];
        buffer.get(part);
        forwarding.onContent(part, next);
    }

    private static Request request(HttpClient http, URI endpoint) {
        if (!Authority.isUnix(endpoint)) {
            return http.newRequest(endpoint);
        }
        Path socket = Path.of(endpoint.getSchemeSpecificPart().substring("//".length()));
        return http.newRequest(URI.create(Authority.isSecure(endpoint) ? "https://localhost" : "http://localhost"))
                .host(Authority.of(endpoint).map(Authority::host).orElse("localhost"))
                .transport(new Transport.TCPUnix(socket));
    }

    private void onComplete(Result result) {
        expectNothing();
        if (result.isSucceeded()) {
            forwarding.onEnd(this, wanted);
        } else {
            forwarding.onFailure(this, result.getFailure());
        }
    }

    // A member's response may take any time, but the member must accept the request's bytes in time.
    private synchronized void expectProgress() {
        expectNothingYet();
        long patience = forwarder.settings().writeTimeout().toMillis();
        if (patience > 0 && !allSent) {
            stuck = forwarder
                    .http()
                    .getScheduler()
                    .schedule(
                            () -> {
                                var _ = sent.abort(new TimeoutException("it accepted no data for " + patience + " ms"));
                            },
                            patience,
                            TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void expectNothing() {
        allSent = true;
        expectNothingYet();
    }

    private synchronized void expectNothingYet() {
        if (stuck != null) {
            stuck.cancel();
            stuck = null;
        }
    }

    private static byte[][] parts(byte[] body) {
        byte[][] parts = new byte[(body.length + PART_BYTES - 1) / PART_BYTES][];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = Arrays.copyOfRange(body, i * PART_BYTES, Math.min(body.length, (i + 1) * PART_BYTES));
        }
        return parts;
    }
}

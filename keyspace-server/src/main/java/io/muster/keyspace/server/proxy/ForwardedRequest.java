package io.muster.keyspace.server.proxy;

import io.muster.common.os.Reason;
import io.muster.http.server.ClientDisconnect;
import io.muster.http.server.RequestTarget;
import io.muster.keyspace.server.proxy.ProxyMeters.Dropped;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request that is forwarded to one member after the other until one responds, and its response.
///
/// A request that may have reached a member is only repeated if it is a read. After a broken write, nobody
/// knows whether it was applied, and the client is told so. A long poll without a response so far ends empty,
/// and its client asks again. All steps run one after the other, on the threads of both connections.
final class ForwardedRequest {
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedRequest.class);

    private final Forwarder forwarder;
    private final byte[] body;
    private final Request request;
    private final Response response;
    private final Callback callback;
    private final boolean longPoll;
    private final Deque<String> untried;
    private final int candidates;
    private final long began = System.nanoTime();
    private final String target;
    private @Nullable ClientDisconnect departure;
    private volatile @Nullable ForwardAttempt current;
    private volatile boolean left;
    private final AtomicBoolean ended = new AtomicBoolean();

    // Set when a member has started to respond.
    private @Nullable ForwardedResponse answer;
    private boolean passed;

    ForwardedRequest(
            Forwarder forwarder,
            RequestTarget asked,
            byte[] body,
            Request request,
            Response response,
            Callback callback) {
        this.forwarder = forwarder;
        this.body = body;
        this.request = request;
        this.response = response;
        this.callback = callback;
        this.target = asked.query() == null ? asked.path() : asked.path() + "?" + asked.query();
        this.longPoll = LongPoll.is(request.getMethod(), asked);
        List<String> available = forwarder.endpoints().available();
        this.untried = new ArrayDeque<>(available);
        this.candidates = available.size();
    }

    void begin() {
        if (untried.isEmpty()) {
            forwarder.meters().dropped(request.getMethod(), Dropped.ZERO_ENDPOINTS);
            ProxyHandler.refuse(503, "zero endpoints currently available", response, callback);
            return;
        }
        departure = ClientDisconnect.notice(request, longPoll, this::leave);
        tryNext();
    }

    byte[] body() {
        return body;
    }

    Request request() {
        return request;
    }

    private void tryNext() {
        String endpoint = untried.poll();
        if (endpoint == null) {
            giveUp("unable to get response from " + candidates + " endpoint(s)");
            return;
        }
        ForwardAttempt attempt = new ForwardAttempt(this, forwarder, URI.create(endpoint), target);
        current = attempt;
        attempt.send();
        if (left) {
            attempt.abort();
        }
    }

    /// Handles the head of a member's response.
    ///
    /// @return whether the content is needed
    boolean onHead(org.eclipse.jetty.client.Response head) {
        if (ForwardAttempt.isLoop(head.getStatus(), head.getHeaders())) {
            return false;
        }
        forwarder.meters().handled(request.getMethod(), head.getStatus(), System.nanoTime() - began);
        response.setStatus(head.getStatus());
        HopByHopHeaders.copy(head.getHeaders(), response.getHeaders());
        answer = ForwardedResponse.to(request, response, this::ended);
        return true;
    }

    void onContent(byte[] part, Runnable next) {
        if (answer != null && part.length > 0) {
            passed = true;
            answer.pass(part, next);
        } else {
            next.run();
        }
    }

    /// Handles the end of a member's response.
    ///
    /// @param wanted the result of [#onHead]
    void onEnd(ForwardAttempt attempt, boolean wanted) {
        if (answer != null) {
            answer.end();
        } else if (!wanted) {
            forwarder.leadsBack(attempt.endpoint());
            tryNext();
        }
    }

    void onFailure(ForwardAttempt attempt, Throwable cause) {
        if (left) {
            ended(cause);
            return;
        }
        // Jetty cannot send an invalid escape. That says nothing about the member.
        if (cause instanceof NumberFormatException
                && answer == null
                && INVALID_ESCAPE.matcher(target).find()) {
            forget();
            ProxyHandler.refuse(
                    400, "the URL has a % without two hexadecimal digits; write it as %25", response, callback);
            return;
        }
        LOG.info("failed to direct request to {}: {}", attempt.endpoint(), Reason.of(cause));
        if (!attempt.predatesRotation()) {
            forwarder.endpoints().failed(attempt.endpoint());
        }
        ForwardedResponse begun = answer;
        if (begun == null) {
            forwarder.meters().dropped(request.getMethod(), Dropped.FAILED_SENDING_REQUEST);
            if (attempt.isUnsent() || isRead()) {
                tryNext();
            } else {
                giveUp("unable to get response from " + attempt.endpoint() + "; whether it has happened is not known");
            }
        } else if (longPoll && !passed) {
            // As in etcd: after an empty response, clients ask again.
            begun.end();
        } else {
            begun.breakOff(cause);
        }
    }

    /// Whether the request is a read.
    boolean isRead() {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    private void giveUp(String message) {
        forwarder.meters().dropped(request.getMethod(), Dropped.FAILED_GETTING_RESPONSE);
        forget();
        ProxyHandler.refuse(502, message, response, callback);
    }

    private void leave() {
        left = true;
        ForwardAttempt attempt = current;
        if (attempt != null) {
            attempt.abort();
        }
    }

    private void ended(@Nullable Throwable cause) {
        if (ended.getAndSet(true)) {
            return;
        }
        forget();
        if (cause == null) {
            callback.succeeded();
            return;
        }
        leave();
        callback.failed(cause);
    }

    private void forget() {
        ClientDisconnect noticed = departure;
        if (noticed != null) {
            noticed.cancel();
        }
    }
}

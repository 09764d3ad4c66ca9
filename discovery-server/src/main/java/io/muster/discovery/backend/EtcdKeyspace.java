package io.muster.discovery.backend;

import io.muster.client.ClusterUnavailable;
import io.muster.client.Failover;
import io.muster.client.HttpRequest;
import io.muster.client.MemberUnreachable;
import io.muster.client.Transport;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keyspace of an etcd, over HTTP.
///
/// A write whose outcome is unknown is not repeated, and fails with [ErrorCode#RAFT_INTERNAL].
final class EtcdKeyspace implements EtcdApi, Transport<URI, InterruptedException> {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdKeyspace.class);
    private static final Duration READ_LIMIT = Duration.ofSeconds(4);
    // By default, an etcd reports a failed write after 5 s and two elections, 7 s in all.
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(8);
    private static final String CLUSTER_ID = "x-etcd-cluster-id";

    private final WebClient http;
    private final Failover<URI, InterruptedException> failover;
    private volatile long clusterId;
    private volatile RaftStatus status = new RaftStatus(MemberRole.FOLLOWER, 0, 0, 0);
    private volatile long index;

    EtcdKeyspace(List<URI> urls, WebClient http) {
        this.http = http;
        this.failover = new Failover<>(urls, 0, this);
    }

    /// Whether the etcd has this API.
    enum Presence {
        THERE,
        OFF,
        /// Nobody answered.
        SILENT
    }

    Presence presence() {
        try {
            HttpResponse answer = failover.ask(HttpRequest.get("/v2/keys/_etcd"), Deadline.NONE);
            // Without this API, nothing is served at its paths; with it, each answer names the cluster.
            return answer.status() == 404 && answer.header(CLUSTER_ID).isEmpty() ? Presence.OFF : Presence.THERE;
        } catch (ClusterUnavailable e) {
            return Presence.SILENT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Presence.SILENT;
        }
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public RaftStatus status() {
        return status;
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return askAsync(V2Request.of(command));
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        return askAsync(V2Request.of(read));
    }

    /// Waits for the head of the first answer, which contains the index.
    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        return EtcdWatch.begin(this, follow, listener);
    }

    @Override
    public long index() {
        return index;
    }

    /// Sends a long poll, and waits for the head of its answer.
    HttpResponse openWait(WatchRequest wait) throws ClusterUnavailable, InterruptedException {
        return updateStatus(failover.ask(HttpRequest.hold(V2Request.of(wait).target()), Deadline.NONE));
    }

    @Override
    public HttpResponse send(URI url, HttpRequest request, Deadline deadline) throws IOException, InterruptedException {
        URI target = URI.create(url + request.target());
        WebRequest web = WebRequest.of(request.method(), target, request.contentType(), request.body());
        try {
            if (request.longPoll()) {
                WebResponse<InputStream> head = http.open(web);
                return new HttpResponse(url.toString(), head.status(), head.headers(), head.body());
            }
            WebResponse<byte[]> all = http.send(web.within(request.idempotent() ? READ_LIMIT : WRITE_LIMIT));
            return new HttpResponse(url.toString(), all.status(), all.headers(), all.body());
        } catch (RequestFailure e) {
            String message = url + ": " + e.reason();
            throw e.isSent() ? new IOException(message, e) : new MemberUnreachable(message);
        }
    }

    @Override
    public void abandoned(URI url, String reason) {
        LOG.warn("no answer from etcd url={} reason={}", url, reason.replace(url + ": ", ""));
    }

    /// The outcome in an answer.
    static Outcome outcome(byte[] body, long index, int statusCode) {
        try {
            return switch (EventJson.read(body)) {
                case Reply.Happened(Event event) -> new Event(event.action(), event.node(), event.prevNode(), index);
                case Reply.Refused refused ->
                    new Failure(
                            refused.code()
                                    .orElse(statusCode >= 500 ? ErrorCode.RAFT_INTERNAL : ErrorCode.INVALID_FIELD),
                            refused.cause().isEmpty() && refused.code().isEmpty() ? refused.message() : refused.cause(),
                            refused.index());
            };
        } catch (MalformedBytesException e) {
            return new Failure(
                    ErrorCode.RAFT_INTERNAL,
                    "the etcd with the tokens answered " + statusCode + " with an unknown body",
                    0);
        }
    }

    static Failure unavailable(String reason) {
        return new Failure(ErrorCode.RAFT_INTERNAL, "no answer from the etcd with the tokens" + reason, 0);
    }

    private CompletableFuture<Outcome> askAsync(V2Request request) {
        return CompletableFuture.supplyAsync(
                () -> ask(request), Thread.ofVirtual().name("etcd request")::start);
    }

    private Outcome ask(V2Request request) {
        HttpResponse answer;
        try {
            answer = failover.ask(HttpRequest.of(request), Deadline.NONE);
        } catch (ClusterUnavailable e) {
            answer = e.serverError();
            if (answer == null) {
                return unavailable(" at " + e.lastError());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unavailable(": interrupted");
        }
        return outcome(updateStatus(answer).body(), answer.index(), answer.status());
    }

    private HttpResponse updateStatus(HttpResponse answer) {
        index = Math.max(index, answer.index());
        clusterId = number(answer.header(CLUSTER_ID), 16, clusterId);
        status = new RaftStatus(
                MemberRole.FOLLOWER,
                number(answer.header("x-raft-term"), 10, status.term()),
                number(answer.header("x-raft-index"), 10, status.index()),
                0);
        return answer;
    }

    private static long number(String header, int radix, long absent) {
        return header.isEmpty() ? absent : Long.parseUnsignedLong(header, radix);
    }
}

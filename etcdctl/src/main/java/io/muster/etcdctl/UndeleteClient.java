package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.undelete.KeyspaceFailure;
import io.muster.etcdctl.undelete.V2Calls;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The v2 API for `backup undelete`.
///
/// @param ahead how far the cluster's clock is ahead of this machine's
record UndeleteClient(Cluster cluster, long clusterId, Duration ahead) implements V2Calls {
    private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);
    private static final String CLUSTER_ID = "x-etcd-cluster-id";
    private static final int ONLY_GRPC = 421;
    private static final int TOO_LARGE = 413;

    /// Finds the endpoints that serve v2.
    ///
    /// @param prefix a key that the user is likely to be allowed to read
    static UndeleteClient connect(Cluster cluster, Key prefix) throws KeyspaceFailure {
        HttpRequest probe = get(prefix.child("_undelete"), Read.Consistency.LOCAL);
        try {
            if (cluster.endpoints().size() > 1) {
                cluster.replaceEndpoints(withHttp(cluster));
            }
            Instant sent = Instant.now();
            HttpResponse response = cluster.ask(probe);
            Duration ahead = ahead(response, sent);
            var _ = parse(response, false);
            String id = response.header(CLUSTER_ID).isEmpty()
                    ? cluster.ask(EndpointSync.MEMBERS).header(CLUSTER_ID)
                    : response.header(CLUSTER_ID);
            return new UndeleteClient(
                    cluster, id.matches("[0-9a-f]{1,16}") ? Long.parseUnsignedLong(id, 16) : 0, ahead);
        } catch (ClusterUnavailable e) {
            throw new KeyspaceFailure(e.asSingleLine().lines());
        } catch (CommandFailure e) {
            throw new KeyspaceFailure(e.lines());
        }
    }

    @Override
    public Result read(Key key, boolean directory) throws KeyspaceFailure, InterruptedException {
        HttpRequest request = get(key, Read.Consistency.LINEARIZABLE);
        return send(() -> directory && !key.isRoot() ? withSlash(request) : request);
    }

    @Override
    public Result write(Supplier<KeyCommand> command) throws KeyspaceFailure, InterruptedException {
        return send(() -> {
            KeyCommand next = command.get();
            boolean directory = (next instanceof Command.Create create && create.dir())
                    || (next instanceof Command.Delete delete && delete.dir());
            return directory ? withSlash(CompactForm.request(next)) : CompactForm.request(next);
        });
    }

    @Override
    public Instant now() {
        return Instant.now().plus(ahead);
    }

    private Result send(Supplier<HttpRequest> request) throws KeyspaceFailure, InterruptedException {
        Deadline end = Deadline.in(MAX_OUTAGE);
        boolean repeated = false;
        while (true) {
            try {
                HttpResponse response = cluster.ask(request.get());
                if (response.status() != 429 || end.hasPassed()) {
                    return parse(response, repeated);
                }
            } catch (ClusterUnavailable e) {
                repeated |= e.isOutcomeUnknown();
                if (end.hasPassed()) {
                    throw new KeyspaceFailure(e.asSingleLine().lines());
                }
            } catch (CommandFailure e) {
                throw new KeyspaceFailure(e.lines());
            }
            Thread.sleep(RetryingClient.PAUSE);
        }
    }

    private static Result parse(HttpResponse response, boolean repeated) throws KeyspaceFailure {
        if (response.status() == TOO_LARGE) {
            return new Result.Refused(0, "the value is too large for the members' --max-request-bytes", repeated);
        }
        try {
            return switch (EventJson.read(response.body())) {
                case Reply.Happened happened -> new Result.Done(happened.event().node());
                case Reply.Refused refused -> new Result.Refused(refused.number(), refused.message(), repeated);
            };
        } catch (MalformedBytesException e) {
            throw new KeyspaceFailure("HTTP status " + response.status() + " is no response of the v2 API; "
                    + (response.status() == ONLY_GRPC
                            ? "add one of the members' --listen-client-http-urls to --endpoints"
                            : "do the members serve it, with --enable-v2=true?"));
        }
    }

    // Members that are down come last, so that they delay no request.
    private static List<Endpoint> withHttp(Cluster cluster) throws CommandFailure {
        List<Endpoint> usable = new ArrayList<>();
        for (Endpoint endpoint : cluster.endpoints()) {
            try {
                if (cluster.askOne(endpoint, HttpRequest.get("/version")).status() != ONLY_GRPC) {
                    usable.addFirst(endpoint);
                }
            } catch (IOException e) {
                usable.addLast(endpoint);
            }
        }
        return usable;
    }

    // The header has whole seconds, so this machine's clock counts as right while it agrees with them.
    private static Duration ahead(HttpResponse response, Instant sent) {
        try {
            Instant date = DateTimeFormatter.RFC_1123_DATE_TIME.parse(response.header("date"), Instant::from);
            long least = Duration.between(Instant.now(), date).toMillis();
            long most = Duration.between(sent, date.plusSeconds(1)).toMillis();
            return Duration.ofMillis(least <= 0 && most >= 0 ? 0 : most);
        } catch (DateTimeException e) {
            return Duration.ZERO;
        }
    }

    private static HttpRequest get(Key key, Read.Consistency consistency) {
        return HttpRequest.of(V2Request.of(new Read(key, false, false, consistency)));
    }

    // A permission for /app/* covers /app/, but not /app.
    private static HttpRequest withSlash(HttpRequest request) {
        return request.to(request.target().replaceFirst("\\?", "/?"));
    }
}

package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;

/// Repeats requests until an outage is over. Callers must tolerate that a write is applied twice. Not thread-safe.
final class RetryingClient {
    static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(60);
    static final Duration REPORT_AFTER = Duration.ofSeconds(3);

    private final Cluster cluster;
    private final Terminal terminal;
    private final Deadline end;
    private Duration outageMax;

    /// A response, with the history of its request.
    ///
    /// @param sentAt the [System#nanoTime] before the last attempt
    /// @param repeated whether an earlier attempt may have been applied
    record Result(HttpResponse response, Reply reply, long sentAt, boolean repeated) {
        boolean isRefusal(ErrorCode code) {
            return KeysResponse.isRefusal(reply, code);
        }

        /// The event. An error ends the command.
        Event event() throws CommandFailure {
            return KeysResponse.of(reply, response).event();
        }
    }

    /// @param firstContact how long to retry until a member has responded, since the endpoints may be wrong
    RetryingClient(Cluster cluster, Terminal terminal, Duration firstContact) {
        this(cluster, terminal, firstContact, Deadline.NONE);
    }

    private RetryingClient(Cluster cluster, Terminal terminal, Duration outageMax, Deadline end) {
        this.cluster = cluster;
        this.terminal = terminal;
        this.outageMax = outageMax;
        this.end = end;
    }

    Cluster cluster() {
        return cluster;
    }

    /// A client that does not retry after the deadline.
    RetryingClient until(Deadline deadline) {
        return new RetryingClient(cluster, terminal, outageMax, deadline);
    }

    /// A client that does not retry for longer than this, for a cluster that is known to exist.
    RetryingClient within(Duration time) {
        return new RetryingClient(cluster, terminal, OUTAGE_MAX, Deadline.in(time));
    }

    /// A client for a cluster that is known to exist.
    RetryingClient patient() {
        return new RetryingClient(cluster, terminal, OUTAGE_MAX, Deadline.NONE);
    }

    /// A quorum read.
    Result read(Key key) throws CommandFailure, InterruptedException {
        return send(HttpRequest.of(V2Request.of(new Read(key, false, false, Read.Consistency.LINEARIZABLE))));
    }

    Result send(KeyCommand command) throws CommandFailure, InterruptedException {
        return send(CompactForm.request(command));
    }

    Result send(HttpRequest request) throws CommandFailure, InterruptedException {
        Deadline giveUp = Deadline.NONE;
        Deadline report = Deadline.in(REPORT_AFTER);
        boolean repeated = false;
        while (true) {
            long sentAt = System.nanoTime();
            try {
                HttpResponse response = cluster.ask(request);
                outageMax = OUTAGE_MAX;
                return new Result(response, KeysResponse.read(response), sentAt, repeated);
            } catch (ClusterUnavailable e) {
                repeated |= e.isOutcomeUnknown();
                giveUp = giveUp.earlier(Deadline.in(outageMax));
                if (giveUp.earlier(end).hasPassed()) {
                    throw e.asError(ExitCode.SERVER_ERROR);
                }
                if (report.hasPassed()) {
                    terminal.printError("the cluster is unavailable; retrying: " + e.lastError());
                    report = Deadline.NONE;
                }
                Thread.sleep(PAUSE);
            }
        }
    }
}

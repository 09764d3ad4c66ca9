package io.muster.fleetctl;

import io.muster.client.ClusterUnavailable;
import io.muster.client.Failover;
import io.muster.client.HttpRequest;
import io.muster.client.MemberUnreachable;
import io.muster.client.Transport;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.fleet.store.KeyspaceAnswer;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.SharedKeyspace;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// fleetctl's view of etcd. Its writes are not idempotent: a repeated one could undo another user's change.
final class KeyspaceMembers implements SharedKeyspace, Transport<Server, RuntimeException> {
    private final Failover<Server, RuntimeException> failover;

    KeyspaceMembers(List<Server> members) {
        this.failover = new Failover<>(members, 0, this);
    }

    @Override
    public Outcome submit(KeyCommand command) {
        return ask(V2Request.of(command));
    }

    @Override
    public Optional<Node> read(Key key) {
        Outcome outcome = ask(V2Request.of(new Read(key, true, true, Read.Consistency.LINEARIZABLE)));
        return outcome instanceof Event event ? Optional.of(event.node()) : Optional.empty();
    }

    @Override
    public HttpResponse send(Server member, HttpRequest request, Deadline deadline) throws IOException {
        int status = 0;
        try {
            HttpResponse answer = member.send(request, "");
            status = answer.status();
            if (status >= 300 || answer.index() == 0) {
                // throws for a server without the v2 API, so that the next endpoint is tried
                KeyspaceAnswer.read(answer.source(), answer.body());
            }
            return answer;
        } catch (CommandFailure | KeyspaceUnavailable e) {
            String message = String.valueOf(e.getMessage());
            // A tunnel that did not start, a redirect, a 4xx and a 501 response have changed nothing.
            boolean unknown = status / 100 == 2 || (status >= 500 && status != 501);
            throw unknown ? new IOException(message, e) : new MemberUnreachable(message);
        }
    }

    private Outcome ask(V2Request request) {
        try {
            HttpResponse answer = failover.ask(HttpRequest.of(request), Deadline.NONE);
            return KeyspaceAnswer.read(answer.source(), answer.body());
        } catch (ClusterUnavailable e) {
            throw e.isOutcomeUnknown()
                    ? new UncheckedIOException(new FleetAway(FleetAway.UNKNOWN_OUTCOME.formatted(e.lastError())))
                    : new KeyspaceUnavailable(e.lastError());
        }
    }
}

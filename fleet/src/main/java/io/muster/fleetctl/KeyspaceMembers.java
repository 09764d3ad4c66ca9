package io.muster.fleetctl;

import io.muster.etcdctl.http.HttpResponse;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The members of a keyspace, for a few requests. Each goes to the first that answers.
record KeyspaceMembers(List<Server> members) implements SharedKeyspace {
    private static final Map<String, String> FORM = Map.of("Content-Type", "application/x-www-form-urlencoded");

    @Override
    public Outcome submit(KeyCommand command) {
        return send(V2Request.of(command));
    }

    @Override
    public Optional<Node> read(Key key) {
        Outcome outcome = send(V2Request.of(new Read(key, true, true, Read.Consistency.LINEARIZABLE)));
        return outcome instanceof Event event ? Optional.of(event.node()) : Optional.empty();
    }

    private Outcome send(V2Request request) {
        String fault = "";
        for (Server member : members) {
            try {
                String form = request.form();
                HttpResponse answer =
                        member.send(request.method(), request.target(), form.isEmpty() ? Map.of() : FORM, form);
                return KeyspaceAnswer.read(member.dialer().authority(), answer.body());
            } catch (IOException | CommandFailure | KeyspaceUnavailable e) {
                fault = String.valueOf(e.getMessage());
            }
        }
        throw new KeyspaceUnavailable(fault);
    }
}

package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Takes values out of a queue. Others may do so at the same time.
record QueueTaker(Cluster cluster, Key queue, Duration ttl, Terminal terminal) {
    // hidden, so that it is no item
    private static final String CLAIMS = "_taken";

    /// Takes the oldest value, which stays in the queue until it is printed, or until the program succeeds with it.
    ///
    /// @param program empty to print
    ExitCode take(List<String> program) throws CommandFailure, InterruptedException {
        ChangeWait changes = new ChangeWait(cluster, ttl, terminal);
        while (true) {
            Children items = children(queue);
            refuseForeign(items.nodes());
            Set<String> taken = children(queue.child(CLAIMS)).nodes().stream()
                    .map(claim -> claim.key().name())
                    .collect(Collectors.toSet());
            for (Node item : items.nodes()) {
                Optional<ExitCode> code = taken.contains(item.key().name()) ? Optional.empty() : take(item, program);
                if (code.isPresent()) {
                    return code.get();
                }
            }
            changes.await(new WatchRequest(queue, true, false, items.index() + 1));
        }
    }

    /// Empty when somebody else has the value.
    private Optional<ExitCode> take(Node item, List<String> program) throws CommandFailure, InterruptedException {
        Key claim = queue.child(CLAIMS).child(item.key().name());
        Presence taken;
        try {
            taken = Presence.begin(cluster, new Command.Create(claim, false, "", ttl), ttl);
        } catch (CommandFailure e) {
            if (exists(claim)) {
                return Optional.empty();
            }
            throw e;
        }
        try (taken) {
            if (!exists(item.key())) {
                return Optional.empty();
            }
            ExitCode code = use(String.valueOf(item.value()), program, taken);
            if (code.equals(ExitCode.OK)) {
                remove(item);
            }
            return Optional.of(code);
        }
    }

    private ExitCode use(String value, List<String> program, Presence taken)
            throws CommandFailure, InterruptedException {
        if (program.isEmpty()) {
            return terminal.printLine(value) ? ExitCode.OK : ExitCode.BAD_ARGUMENTS;
        }
        return new Holding(taken, terminal).run("the value", program, Map.of("ETCD_QUEUE_VALUE", value));
    }

    /// Only one who takes a value succeeds here.
    private void remove(Node item) throws CommandFailure {
        Reply reply = KeysResponse.read(ask(V2Request.of(new Command.Delete(item.key(), false, false))));
        if (!(reply instanceof Reply.Happened)) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    "somebody else has taken the value, too, for this took longer than the time to live: see --ttl");
        }
    }

    private static void refuseForeign(List<Node> items) throws CommandFailure {
        for (Node item : items) {
            if (!item.key().name().matches("[0-9]+")) {
                throw CommandFailure.error(
                        ExitCode.BAD_ARGUMENTS,
                        item.key() + " was not pushed into the queue: remove it, or use another queue");
            }
        }
    }

    private Children children(Key directory) throws CommandFailure {
        try {
            return Children.of(directory, cluster);
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }

    private boolean exists(Key key) throws CommandFailure {
        HttpResponse answer = ask(V2Request.of(new Read(key, false, false, Read.Consistency.LINEARIZABLE)));
        return KeysResponse.read(answer) instanceof Reply.Happened;
    }

    private HttpResponse ask(V2Request request) throws CommandFailure {
        try {
            return cluster.ask(HttpRequest.of(request));
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }
}

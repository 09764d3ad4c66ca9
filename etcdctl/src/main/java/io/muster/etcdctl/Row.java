package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Those who want the same thing, each with a key in one directory. Who has the oldest has the thing; its index grows
/// from one holder to the next.
record Row(Cluster cluster, Key directory, Duration ttl, Terminal terminal) {
    /// Who has the thing now.
    Optional<Node> holder() throws CommandFailure {
        try {
            return places().nodes().stream().findFirst();
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }

    /// Takes a place, and waits until it is the first.
    ///
    /// @param value what others see at the place
    Presence awaitTurn(String value) throws CommandFailure, InterruptedException {
        while (true) {
            Presence place = Presence.begin(cluster, new Command.CreateInOrder(directory, false, value, ttl), ttl);
            boolean first = false;
            try {
                first = isFirst(place);
            } finally {
                if (!first) {
                    place.close();
                }
            }
            if (first) {
                return place;
            }
        }
    }

    /// False when the place was lost meanwhile, as on a machine that was asleep.
    private boolean isFirst(Presence place) throws CommandFailure, InterruptedException {
        ChangeWait changes = new ChangeWait(cluster, ttl, terminal);
        long told = 0;
        while (true) {
            Children places;
            try {
                places = places();
            } catch (ClusterUnavailable e) {
                // Members that elect a leader are back before the place is lost.
                if (!place.untilDoubt().isPositive()) {
                    throw e.asError(ExitCode.SERVER_ERROR);
                }
                Thread.sleep(ttl.dividedBy(20));
                continue;
            }
            List<Node> row = places.nodes();
            int at = row.stream().map(Node::key).toList().indexOf(place.node().key());
            if (at <= 0) {
                // The answer may have come late.
                return at == 0 && place.untilDoubt().isPositive();
            }
            Node holder = row.getFirst();
            if (holder.createdIndex() != told) {
                told = holder.createdIndex();
                terminal.printError("waiting for " + holder.value() + ", who has " + holder.key()
                        + "; if it has died, its time is over in " + holder.ttlSeconds() + " s");
            }
            changes.await(new WatchRequest(row.get(at - 1).key(), false, false, places.index() + 1));
        }
    }

    private Children places() throws ClusterUnavailable, CommandFailure {
        Children places = Children.of(directory, cluster);
        refuseForeign(places.nodes());
        return places;
    }

    private static void refuseForeign(List<Node> places) throws CommandFailure {
        for (Node node : places) {
            if (node.expiration() == null) {
                throw CommandFailure.error(
                        ExitCode.BAD_ARGUMENTS,
                        node.key() + " has no TTL and is not a lock entry: remove it, or use another name");
            }
        }
    }
}

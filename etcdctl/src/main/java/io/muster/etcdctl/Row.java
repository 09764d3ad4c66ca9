package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.Node;
import io.muster.keyspace.WatchRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Those who want the same thing, each with a key in one directory. Who has the oldest has the thing; its index grows
/// from one holder to the next.
record Row(RetryingClient client, Key directory, Terminal terminal) {
    /// Who has the thing now.
    Optional<Node> holder() throws CommandFailure, InterruptedException {
        return places().nodes().stream().findFirst();
    }

    /// Takes a place, and waits until it is the first.
    Presence awaitTurn(HoldVerbs wanted) throws CommandFailure, InterruptedException {
        return awaitTurn(wanted, false);
    }

    /// The same with a [companion][LockKeys], which leaves v2 unused.
    Presence awaitTurnAsCompanion(HoldVerbs wanted) throws CommandFailure, InterruptedException {
        return awaitTurn(wanted, true);
    }

    private Presence awaitTurn(HoldVerbs wanted, boolean companion) throws CommandFailure, InterruptedException {
        while (true) {
            RetryingClient.Result created = companion
                    ? createCompanion(wanted)
                    : client.send(new Command.CreateInOrder(directory, false, wanted.value(), wanted.ttl()));
            Presence place = Presence.of(client, created, wanted.ttl());
            boolean first = false;
            try {
                first = isFirst(place, wanted, created.repeated());
            } finally {
                if (!first) {
                    place.abandon();
                }
            }
            if (first) {
                return place;
            }
        }
    }

    private RetryingClient.Result createCompanion(HoldVerbs wanted) throws CommandFailure, InterruptedException {
        while (true) {
            Key key = LockKeys.companion(directory, ThreadLocalRandom.current().nextLong());
            RetryingClient.Result created = client.send(new Command.Create(key, false, wanted.value(), wanted.ttl()));
            if (!created.isRefusal(ErrorCode.KEY_EXISTS)) {
                return created;
            }
            // An attempt whose response was lost has created the entry, at an unknown time.
            client.send(new Command.Delete(key, false, false));
        }
    }

    /// False when the place was lost meanwhile, as on a machine that was asleep.
    ///
    /// @param repeated whether a lost response may have left a second entry
    private boolean isFirst(Presence place, HoldVerbs wanted, boolean repeated)
            throws CommandFailure, InterruptedException {
        ChangeWait changes = new ChangeWait(client.cluster(), terminal);
        long told = 0;
        while (true) {
            Children places = places();
            List<Node> row = places.nodes();
            int at = row.stream().map(Node::key).toList().indexOf(place.node().key());
            if (at < 0) {
                return false;
            }
            if (wanted.isValueUnique() && removeDuplicates(row, place.node())) {
                continue;
            }
            if (at == 0) {
                // After an outage, the entry must be renewed before the next short delay would end the program.
                if (place.untilDoubt().compareTo(wanted.ttl().dividedBy(6)) > 0) {
                    return true;
                }
                wanted.limit().check(place.node().key() + " could not be renewed");
                Thread.sleep(RetryingClient.PAUSE);
                continue;
            }
            Node holder = row.getFirst();
            if (repeated && wanted.limit().end().hasPassed() && wanted.value().equals(holder.value())) {
                // Candidates may share a value, so the entry can be neither removed nor reported as a rival's.
                throw CommandFailure.error(
                        ExitCode.SERVER_ERROR,
                        "a response was lost, and " + holder.key() + " may be this client's own entry; try again in "
                                + holder.ttlSeconds() + " s");
            }
            wanted.limit().check(holder.value() + " has " + holder.key());
            if (holder.createdIndex() != told) {
                told = holder.createdIndex();
                terminal.printError("waiting for " + holder.value() + ", who has " + holder.key()
                        + "; if it has died, its time is over in " + holder.ttlSeconds() + " s");
            }
            changes.await(
                    new WatchRequest(row.get(at - 1).key(), false, false, places.index() + 1),
                    wanted.limit().atMost(wanted.ttl()));
        }
    }

    // A creation whose response was lost leaves an entry that would block everybody until it expires.
    private boolean removeDuplicates(List<Node> row, Node own) throws CommandFailure, InterruptedException {
        boolean removed = false;
        for (Node entry : row) {
            if (!entry.key().equals(own.key()) && Output.value(entry).equals(own.value())) {
                removed |= client.send(new Command.Delete(entry.key(), false, false))
                                .response()
                                .status()
                        == 200;
            }
        }
        return removed;
    }

    private Children places() throws CommandFailure, InterruptedException {
        Children places = Children.of(directory, client);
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

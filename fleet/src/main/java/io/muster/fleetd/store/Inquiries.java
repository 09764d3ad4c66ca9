package io.muster.fleetd.store;

import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Questions from machine to machine. Machines need not reach each other, as both sides only talk to the
/// keyspace: a question is a key below `inquiries` and the name of its machine, and its answer replaces it. Who
/// asked removes it, and all of it expires soon when nobody does.
public final class Inquiries {
    // what a machine says as soon as it has read a question
    private static final String TAKEN = "taken";
    private static final Duration LIFE = Duration.ofSeconds(10);
    private static final Duration DIRECTORY_LIFE = Duration.ofMinutes(2);
    // a member that went away without a word would else be waited for for ever
    private static final Duration WATCH_MAX = Duration.ofMinutes(2);

    private final KeyspaceClient client;
    private final FleetKeys keys;
    private final Key own;
    // up to where questions to this machine are known; 0 before the first look
    private long index;

    /// @param machine the id of this machine
    public Inquiries(KeyspaceClient client, Key root, String machine) {
        this.client = client;
        this.keys = new FleetKeys(client, root);
        this.own = questionsTo(machine);
    }

    private Key questionsTo(String machine) {
        return keys.under("inquiries", machine);
    }

    /// A question to this machine.
    public record Received(Key key, Question question) {}

    /// Asks another machine.
    ///
    /// @param taken the time for the machine to take the question, which one of fleet 1.0.0 never does
    /// @param answered the time for the answer, from then on
    public Answer ask(String machine, Question question, Duration taken, Duration answered)
            throws InterruptedException {
        keepDirectory();
        var asked = new Command.CreateInOrder(questionsTo(machine), false, question.text(), LIFE);
        if (!(client.submit(asked) instanceof Event event)) {
            throw new KeyspaceUnavailable("no question can be asked below " + asked.directory());
        }
        Key place = event.node().key();
        try {
            Optional<Node> told = next(place, event.node().modifiedIndex(), taken);
            while (told.flatMap(FleetKeys::value).filter(TAKEN::equals).isPresent()) {
                told = next(place, told.get().modifiedIndex(), answered);
            }
            return told.flatMap(FleetKeys::value)
                    .map(Answer::unpacked)
                    .orElseGet(() -> new Answer(504, "machine " + machine + " does not answer"));
        } finally {
            keys.remove(place);
        }
    }

    /// Has the directory of all questions live on, or makes it: without an end of its own, it would stay for ever.
    private void keepDirectory() {
        Key all = own.parent();
        if (!(client.submit(new Command.Update(all, true, "", DIRECTORY_LIFE, true)) instanceof Event)) {
            client.submit(new Command.Create(all, true, "", DIRECTORY_LIFE));
        }
    }

    private Optional<Node> next(Key place, long since, Duration limit) throws InterruptedException {
        return client.await(place, since + 1, limit)
                // without a history since then, the key itself tells
                .flatMap(told -> told instanceof Event event ? Optional.of(event.node()) : client.read(place))
                .filter(node -> node.modifiedIndex() > since);
    }

    /// Waits for new questions to this machine, for some time at most.
    public List<Received> receive() throws InterruptedException {
        long known = index;
        if (known > 0) {
            client.await(own, known + 1, WATCH_MAX);
        }
        // also when nothing came: another keyspace, as after a restore, may count from lower on
        KeyspaceClient.Reading reading = client.readWithIndex(own);
        index = reading.index();
        return reading.node().map(Node::nodes).orElse(List.of()).stream()
                .filter(node -> node.createdIndex() > known)
                .flatMap(node -> received(node).stream())
                .toList();
    }

    private static Optional<Received> received(Node node) {
        try {
            return FleetKeys.value(node).map(text -> new Received(node.key(), Question.parse(text)));
        } catch (IllegalArgumentException e) {
            // from a newer daemon, or from nobody
            return Optional.empty();
        }
    }

    /// Tells who asked that the answer is on its way.
    ///
    /// @param within the time for the answer
    public void take(Received received, Duration within) {
        replace(received, TAKEN, within.plus(LIFE));
    }

    public void answer(Received received, Answer answer) {
        replace(received, answer.packed(), LIFE);
    }

    /// Writes nothing when the question has gone, as nobody would remove that.
    private void replace(Received received, String value, Duration life) {
        client.submit(new Command.Update(received.key, false, value, life, false));
    }
}

package io.muster.etcdctl;

import io.muster.etcdctl.RetryingClient.Result;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// Adds a value to a queue exactly once, also if a response is lost.
///
/// An in-order POST cannot be repeated, because only its response names the key. So the key is named after the index
/// of a preliminary write, which no other item can have.
record QueuePusher(RetryingClient client, Key queue) {
    private static final String RESERVATION = "_push";
    private static final Duration MARKER_TTL = Duration.ofSeconds(60);
    private static final int ATTEMPTS_MAX = 10;

    /// Returns the creation of the item.
    Event push(String value) throws CommandFailure, InterruptedException {
        Result reservation =
                client.send(new Command.Set(queue.child(RESERVATION), false, "", Duration.ofSeconds(1), false));
        if (reservation.reply() instanceof Reply.Refused) {
            // A role may permit only the queue's own key, which is enough for a single POST.
            var post = V2Request.of(new Command.CreateInOrder(queue, false, value, null));
            return KeysResponse.to(HttpRequest.of(post), client.cluster()).event();
        }
        long reserved = reservation.event().index();
        Key item = queue.child(String.format(Locale.ROOT, "%020d", reserved));
        HttpRequest creation = CompactForm.request(new Command.Create(item, false, value, null));
        History history = new History(item, reserved);
        for (int attempt = 1; ; attempt++) {
            try {
                HttpResponse response = client.cluster().ask(creation);
                Reply reply = KeysResponse.read(response);
                // After an earlier attempt, the key may exist because that one arrived late.
                if (attempt == 1 || !KeysResponse.isRefusal(reply, ErrorCode.KEY_EXISTS)) {
                    return KeysResponse.of(reply, response).event();
                }
            } catch (ClusterUnavailable e) {
                if (attempt >= ATTEMPTS_MAX) {
                    throw e.asError(ExitCode.SERVER_ERROR);
                }
            }
            Optional<Event> created = findCreation(item, history);
            if (created.isPresent()) {
                return created.get();
            }
            Thread.sleep(RetryingClient.PAUSE);
        }
    }

    // A worker may already have removed the item, so only the history can tell. A watch blocks if there is no event;
    // therefore a directory, which workers ignore, is created under the item's key as an end marker.
    private Optional<Event> findCreation(Key item, History history) throws CommandFailure, InterruptedException {
        try {
            Result marked = client.send(new Command.Create(item, true, "", MARKER_TTL));
            if (marked.isRefusal(ErrorCode.KEY_EXISTS)) {
                Result found = client.read(item);
                if (!found.isRefusal(ErrorCode.KEY_NOT_FOUND)
                        && !found.event().node().dir()) {
                    var node = found.event().node();
                    return Optional.of(new Event(Action.CREATE, node, null, node.createdIndex()));
                }
            } else {
                marked.event();
            }
            Event first = history.nextCreation(client);
            // The key is the marker by now, or a worker has removed the item.
            client.send(new Command.Delete(item, true, false));
            return first.node().dir() ? Optional.empty() : Optional.of(first);
        } catch (CommandFailure e) {
            throw new CommandFailure(e.code(), e.lines().strip() + "\nthe value may have been pushed as " + item);
        }
    }

    /// The events of one key, in order.
    private static final class History {
        private final Key key;
        private long index;

        History(Key key, long index) {
            this.key = key;
            this.index = index;
        }

        Event nextCreation(RetryingClient client) throws CommandFailure, InterruptedException {
            while (true) {
                var watch = V2Request.of(new WatchRequest(key, false, false, index + 1));
                Event event = client.send(HttpRequest.of(watch)).event();
                index = event.index();
                if (event.action() == Action.CREATE) {
                    return event;
                }
            }
        }
    }
}

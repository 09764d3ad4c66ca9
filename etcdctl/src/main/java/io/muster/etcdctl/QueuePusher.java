package io.muster.etcdctl;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.etcdctl.RetryingClient.Result;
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
        for (int attempt = 1; ; attempt++) {
            Result reservation =
                    client.send(new Command.Set(queue.child(RESERVATION), false, "", Duration.ofSeconds(1), false));
            if (reservation.reply() instanceof Reply.Refused) {
                // A role may permit only the queue's own key, which is enough for a single POST.
                var post = V2Request.of(new Command.CreateInOrder(queue, false, value, null));
                return KeysResponse.to(HttpRequest.of(post), client.cluster()).event();
            }
            long reserved = reservation.event().index();
            Key item = queue.child(String.format(Locale.ROOT, "%020d", reserved));
            try {
                HttpResponse response =
                        client.cluster().ask(CompactForm.request(new Command.Create(item, false, value, null)));
                return KeysResponse.of(KeysResponse.read(response), response).event();
            } catch (ClusterUnavailable e) {
                Optional<Event> created = e.isOutcomeUnknown() ? findCreation(item, reserved) : Optional.empty();
                if (created.isPresent()) {
                    return created.get();
                }
                if (attempt >= ATTEMPTS_MAX) {
                    throw e.asError(ExitCode.SERVER_ERROR);
                }
            }
            Thread.sleep(RetryingClient.PAUSE);
        }
    }

    // A worker may already have removed the item, so only the history can tell. A watch blocks if there is no event;
    // therefore a directory, which workers ignore, is created under the item's key as an end marker. If the item was
    // not created, the marker stays and rejects a request that arrives late.
    private Optional<Event> findCreation(Key item, long reserved) throws CommandFailure, InterruptedException {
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
            Event first = firstCreation(item, reserved);
            if (first.node().dir()) {
                return Optional.empty();
            }
            // A worker has removed the item, so this can only remove the marker.
            client.send(new Command.Delete(item, true, false));
            return Optional.of(first);
        } catch (CommandFailure e) {
            throw new CommandFailure(e.code(), e.lines().strip() + "\nthe value may have been pushed as " + item);
        }
    }

    private Event firstCreation(Key item, long after) throws CommandFailure, InterruptedException {
        long index = after;
        while (true) {
            var watch = V2Request.of(new WatchRequest(item, false, false, index + 1));
            Event event = client.send(HttpRequest.of(watch)).event();
            if (event.action() == Action.CREATE) {
                return event;
            }
            index = event.index();
        }
    }
}

package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.os.Reason;
import io.muster.keyspace.Action;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/// A file with the position of a watch, so that the next run continues there and prints the events since then.
/// The position is saved after an event is printed. A watch that is killed in between prints that event again.
///
/// The file has one line: the cluster's id, the index of the last printed event, and the key. While the keys of the
/// current state are printed, the id is followed by `@` and the index at which they were read, because their own
/// indexes may be from before a restore.
final class WatchCursor {
    private final Path file;
    private final Key key;
    private String clusterId = "-";

    WatchCursor(Path file, Key key) {
        this.file = file;
        this.key = key;
    }

    /// The position of a watch.
    ///
    /// @param clusterId the id of the cluster, since indices of another have no meaning here; `-` when the
    ///     server reports none
    /// @param index the unsigned index of the last printed event
    /// @param readAt the index at which that event's key was read; 0 for other events
    private record Position(String clusterId, long index, long readAt) {}

    /// Creates a watch from the saved position. Without one, it begins with the next event.
    EventPoller resume(WatchRequest follow, Cluster cluster, Terminal terminal) throws CommandFailure {
        Optional<Position> saved = read();
        HttpResponse now = present(cluster);
        if (!now.header("x-etcd-cluster-id").isEmpty()) {
            clusterId = now.header("x-etcd-cluster-id");
        }
        if (follow.sinceIndex() != 0) {
            // An explicit index wins over the cursor.
            return new EventPoller(cluster, follow, true, terminal);
        }
        if (saved.isEmpty()) {
            save(now.index(), 0);
        }
        Position position = saved.orElse(new Position(clusterId, now.index(), 0));
        var since = new WatchRequest(key, follow.recursive(), follow.stream(), position.index() + 1);
        EventPoller events = new EventPoller(cluster, since, true, terminal);
        events.continuesStateOf(position.readAt());
        if (!position.clusterId().equals(clusterId)) {
            events.startOver(file + " is of cluster " + position.clusterId() + ", this is " + clusterId);
        } else if (Long.compareUnsigned(position.index(), now.index()) > 0) {
            events.startOver(file + " is at index " + Long.toUnsignedString(position.index())
                    + ", but the cluster only at " + Long.toUnsignedString(now.index()));
        }
        return events;
    }

    /// Saves the position after this event.
    void save(KeysResponse printed) throws CommandFailure {
        Event event = printed.event();
        boolean amongKeys = event.action() == Action.GET && event.index() != printed.storeIndex();
        save(event.index(), amongKeys ? printed.storeIndex() : 0);
    }

    private void save(long index, long readAt) throws CommandFailure {
        String id = readAt == 0 ? clusterId : clusterId + "@" + Long.toUnsignedString(readAt);
        Path written = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Files.writeString(written, id + " " + Long.toUnsignedString(index) + " " + key + "\n");
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot write the cursor " + Reason.of(file, e));
        }
    }

    private Optional<Position> read() throws CommandFailure {
        try {
            String line = Files.readString(file);
            String[] words = line.substring(0, Math.max(0, line.length() - 1)).split(" ", 3);
            if (words.length != 3) {
                throw new NumberFormatException();
            }
            if (!words[2].equals(key.path())) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS,
                        file + " is the cursor of a watch on " + words[2] + "; use another file for " + key + "");
            }
            String[] id = words[0].split("@", 2);
            long readAt = id.length == 1 ? 0 : Long.parseUnsignedLong(id[1]);
            return Optional.of(new Position(id[0], Long.parseUnsignedLong(words[1]), readAt));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (NumberFormatException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, file + " is no cursor of a watch; use a file that does not exist yet");
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot read the cursor " + Reason.of(file, e));
        }
    }

    // Every answer contains the index and the cluster's id, even the error for a missing key.
    private HttpResponse present(Cluster cluster) throws CommandFailure {
        try {
            HttpResponse reply = cluster.ask(
                    HttpRequest.of(V2Request.of(new Read(key, false, false, Read.Consistency.LINEARIZABLE))));
            if (!KeysResponse.isRefusal(KeysResponse.read(reply), ErrorCode.KEY_NOT_FOUND)) {
                KeysResponse.of(KeysResponse.read(reply), reply);
            }
            return reply;
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }
}

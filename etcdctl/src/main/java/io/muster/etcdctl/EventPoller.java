package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.Action;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/// The events of a key, by a series of long polls. Each poll continues after the previous event, so none is
/// missed.
final class EventPoller {
    private final Cluster cluster;
    private final Terminal terminal;
    private final boolean resumes;
    private final Deque<KeysResponse> found = new ArrayDeque<>();
    private WatchRequest follow;
    private long readAt;

    /// @param resumes whether to continue with the current state when the history is gone, instead of failing
    EventPoller(Cluster cluster, WatchRequest follow, boolean resumes, Terminal terminal) {
        this.cluster = cluster;
        this.follow = follow;
        this.resumes = resumes;
        this.terminal = terminal;
    }

    /// Continues among the keys of a state that an earlier run read at this index.
    void continuesStateOf(long index) {
        readAt = index;
    }

    /// Waits for the next event.
    ///
    /// If the history is gone, a resuming watch reports that. It then returns the existing keys that changed
    /// meanwhile. After a restore it returns all keys, because any of them may have an earlier value again.
    KeysResponse next() throws CommandFailure {
        while (found.isEmpty()) {
            HttpResponse reply = poll();
            if (reply.body().length == 0) {
                // The server ended the poll. Events since its beginning are still to come.
                if (follow.sinceIndex() == 0 && reply.index() != 0) {
                    continueAfter(reply.index());
                }
                continue;
            }
            Reply read = KeysResponse.read(reply);
            if (resumes
                    && read instanceof Reply.Refused refused
                    && KeysResponse.isRefusal(read, ErrorCode.EVENT_INDEX_CLEARED)) {
                String since = Long.toUnsignedString(follow.sinceIndex());
                if (RestoredIndex.inCause(refused.cause()) > readAt) {
                    startOver("the cluster was restored after index " + Long.toUnsignedString(follow.sinceIndex() - 1));
                } else {
                    reportMissed("changes of " + follow.key() + " from index " + since + " on have left the history");
                    readCurrentState();
                }
                continue;
            }
            KeysResponse answer = KeysResponse.of(read, reply);
            continueAfter(answer.event().node().modifiedIndex());
            return answer;
        }
        return found.removeFirst();
    }

    /// Reports that the requested index has no meaning in this cluster, and continues with all existing keys.
    void startOver(String reason) throws CommandFailure {
        reportMissed(reason);
        follow = new WatchRequest(follow.key(), follow.recursive(), follow.stream(), 0);
        readCurrentState();
    }

    private void reportMissed(String reason) {
        terminal.printError("missed: " + reason + "; continuing with the current state");
    }

    /// Queues an event with [Action#GET] for each existing key that was written since the requested index, in
    /// the order of their writes. Later events follow. Removed keys are lost.
    private void readCurrentState() throws CommandFailure {
        // A linearizable read: a member that lags behind would cause an endless series of such reads.
        Read now = new Read(follow.key(), follow.recursive(), false, Read.Consistency.LINEARIZABLE);
        HttpResponse reply = ask(HttpRequest.of(V2Request.of(now)));
        Reply read = KeysResponse.read(reply);
        if (!KeysResponse.isRefusal(read, ErrorCode.KEY_NOT_FOUND)) {
            List<Node> files = new ArrayList<>();
            collect(KeysResponse.of(read, reply).event().node(), files);
            files.sort(Comparator.comparing(Node::modifiedIndex, Long::compareUnsigned));
            for (int i = 0; i < files.size(); i++) {
                Node file = files.get(i);
                // The last event covers everything up to this read.
                long index = i == files.size() - 1 ? reply.index() : file.modifiedIndex();
                found.add(new KeysResponse(new Event(Action.GET, file, null, index), reply.index()));
            }
        }
        continueAfter(reply.index());
    }

    private void collect(Node node, List<Node> files) {
        node.nodes().forEach(child -> collect(child, files));
        if (!node.dir() && Long.compareUnsigned(node.modifiedIndex(), follow.sinceIndex()) >= 0) {
            files.add(node);
        }
    }

    private HttpResponse poll() throws CommandFailure {
        return ask(HttpRequest.hold(V2Request.of(follow).target()));
    }

    private HttpResponse ask(HttpRequest request) throws CommandFailure {
        try {
            return cluster.ask(request);
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }

    private void continueAfter(long index) {
        follow = new WatchRequest(follow.key(), follow.recursive(), follow.stream(), index + 1);
    }
}

package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import org.jspecify.annotations.Nullable;

/// The API of an old member whose files are followed.
record OldServer(Cluster cluster) {
    // An answer about a missing key has the index, too, and is short.
    private static final HttpRequest SHORT = HttpRequest.get("/v2/keys/_no_such_key");

    /// What the server tells of a key.
    ///
    /// @param node the key with all below it that is not hidden; null when there is none
    /// @param index the store's index at that moment
    record Told(Key key, @Nullable Node node, long index) {}

    String url() {
        return cluster.list(",");
    }

    /// Fails when the endpoint does not answer, or belongs to another cluster.
    void checkCluster(long clusterId) throws CommandFailure {
        // A busy server takes seconds to check a password.
        HttpResponse reply = ask(HttpRequest.hold(SHORT.target()));
        String wanted = Long.toHexString(clusterId);
        String found = reply.header("x-etcd-cluster-id");
        if (!found.equals(wanted)) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS,
                    found.isEmpty()
                            ? url()
                                    + " has no v2 API, like etcd 3.4 without --enable-v2; omit --endpoints to follow the"
                                    + " files alone"
                            : url() + " belongs to cluster " + found + ", but the directory to cluster " + wanted);
        }
        Reply read = KeysResponse.read(reply);
        if (!KeysResponse.isRefusal(read, ErrorCode.KEY_NOT_FOUND)) {
            KeysResponse.of(read, reply);
        }
    }

    /// The index of the last change; 0 when the server does not answer.
    long index() {
        try {
            return cluster.ask(SHORT).index();
        } catch (ClusterUnavailable | CommandFailure e) {
            return 0;
        }
    }

    /// Reads a key with everything below it, which may take any time.
    Told read(Key key) throws CommandFailure {
        Read all = new Read(key, true, false, Read.Consistency.LOCAL);
        HttpResponse reply = ask(HttpRequest.hold(V2Request.of(all).target()));
        Reply read = KeysResponse.read(reply);
        return KeysResponse.isRefusal(read, ErrorCode.KEY_NOT_FOUND)
                ? new Told(key, null, reply.index())
                : new Told(key, KeysResponse.of(read, reply).event().node(), reply.index());
    }

    private HttpResponse ask(HttpRequest request) throws CommandFailure {
        try {
            return cluster.ask(request);
        } catch (ClusterUnavailable e) {
            throw e.asSingleLine();
        }
    }
}

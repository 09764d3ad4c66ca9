package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.util.Comparator;
import java.util.List;

/// The keys in a directory, without directories: `a/b` is another lock than `a`.
///
/// @param nodes the oldest first
/// @param index the store's, when they were read
record Children(List<Node> nodes, long index) {
    /// Reads the directory from a majority. A missing one is empty.
    static Children of(Key directory, Cluster cluster) throws ClusterUnavailable, CommandFailure {
        HttpResponse answer = cluster.ask(
                HttpRequest.of(V2Request.of(new Read(directory, false, false, Read.Consistency.LINEARIZABLE))));
        Reply reply = KeysResponse.read(answer);
        List<Node> nodes = KeysResponse.isRefusal(reply, ErrorCode.KEY_NOT_FOUND)
                ? List.of()
                : KeysResponse.of(reply, answer).event().node().nodes();
        return new Children(
                nodes.stream()
                        .filter(node -> !node.dir())
                        .sorted(Comparator.comparing(Node::createdIndex, Long::compareUnsigned))
                        .toList(),
                answer.index());
    }
}

package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.V2Request;

/// The commands on keys that need a single request.
record KeyCommands(Cluster cluster, Output output) {
    ExitCode change(KeyCommand command) throws CommandFailure {
        KeysResponse answer = KeysResponse.to(HttpRequest.of(V2Request.of(command)), cluster);
        // Directories print nothing.
        if (!answer.event().node().dir()) {
            output.print(answer.event(), answer.storeIndex());
        }
        return ExitCode.OK;
    }

    ExitCode get(Read read) throws CommandFailure {
        KeysResponse answer = KeysResponse.to(HttpRequest.of(V2Request.of(read)), cluster);
        Node node = answer.event().node();
        if (node.dir()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, node.key() + ": is a directory");
        }
        output.print(answer.event(), answer.storeIndex());
        return ExitCode.OK;
    }

    ExitCode list(Read read, boolean slashes, boolean tree) throws CommandFailure {
        Node node = KeysResponse.to(HttpRequest.of(V2Request.of(read)), cluster)
                .event()
                .node();
        Listing listing = new Listing(slashes, output.terminal().palette());
        output.terminal().out().print(tree ? listing.tree(node) : listing.flat(node));
        return ExitCode.OK;
    }
}

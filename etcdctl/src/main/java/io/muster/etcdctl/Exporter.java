package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.bytes.Utf8;
import io.muster.common.os.Reason;
import io.muster.common.os.ReplacedFile;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// The command `export`: a directory as a readable file.
record Exporter(Cluster cluster, Terminal terminal) {
    private static final byte[] REPLACED_BYTE = "\\ufffd".getBytes(StandardCharsets.US_ASCII);

    ExitCode export(Subcommand.Export wanted) throws CommandFailure {
        Key key = wanted.key();
        Subtree tree = wanted.withHidden() ? fromSnapshot(key) : fromListing(key, wanted.lossy());
        if (!(tree instanceof Subtree.Branch)) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, key + ": is a key with a value, not a directory; use get");
        }
        Map<Object, Object> document = new LinkedHashMap<>();
        if (!key.isRoot()) {
            document.put(Subtree.PATH, key.path());
        }
        document.putAll((Map<?, ?>) tree.document());
        String text = wanted.format().write(document);
        if (wanted.file().isEmpty()) {
            terminal.out().print(text);
            return ExitCode.OK;
        }
        Path file = Path.of(wanted.file());
        try {
            ReplacedFile.write(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot write " + Reason.of(file, e));
        }
        return ExitCode.OK;
    }

    private Subtree fromListing(Key key, boolean lossy) throws CommandFailure {
        HttpResponse response;
        try {
            response =
                    cluster.ask(HttpRequest.of(V2Request.of(new Read(key, true, true, Read.Consistency.LINEARIZABLE))));
        } catch (ClusterUnavailable e) {
            throw SnapshotCommands.unavailable(e, ExitCode.SERVER_ERROR);
        }
        Node node =
                KeysResponse.of(KeysResponse.read(response), response).event().node();
        Subtree tree = Subtree.of(node);
        if (!lossy && hasReplacedByte(response.body())) {
            refuseBinary(key, tree, text -> text.indexOf(0xFFFD) >= 0, "or use --lossy to replace them with U+FFFD");
        }
        return tree;
    }

    // No v2 request lists hidden keys.
    private Subtree fromSnapshot(Key key) throws CommandFailure {
        Subtree tree = StoredKeys.branch(SnapshotCommands.fetch(cluster).image().root(), 0, Instant.now());
        if (tree instanceof Subtree.Branch root) {
            // These describe the cluster's own members.
            root.children().remove("_etcd");
        }
        for (String name : key.segments()) {
            Subtree child =
                    tree instanceof Subtree.Branch branch ? branch.children().get(name) : null;
            if (child == null) {
                throw CommandFailure.error(ExitCode.SERVER_ERROR, "100: Key not found (" + key + ")");
            }
            tree = child;
        }
        refuseBinary(key, tree, text -> !text.equals(Utf8.withoutLoneSurrogates(text)), "or use snapshot save");
        return tree;
    }

    // The server writes an invalid byte as an escape sequence, and a real U+FFFD as itself.
    static boolean hasReplacedByte(byte[] json) {
        for (int i = 0; i + REPLACED_BYTE.length <= json.length; i += json[i] == '\\' ? 2 : 1) {
            if (json[i] == '\\'
                    && Arrays.equals(json, i, i + REPLACED_BYTE.length, REPLACED_BYTE, 0, REPLACED_BYTE.length)) {
                return true;
            }
        }
        return false;
    }

    private static void refuseBinary(Key key, Subtree tree, Predicate<String> isBinary, String remedy)
            throws CommandFailure {
        if (isBinary.test(key.name()) || (tree instanceof Subtree.Leaf leaf && isBinary.test(leaf.value()))) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    key + ": has bytes that are not UTF-8, which an export cannot represent; encode them, " + remedy);
        }
        if (tree instanceof Subtree.Branch branch) {
            for (Map.Entry<String, Subtree> child : branch.children().entrySet()) {
                refuseBinary(key.child(child.getKey()), child.getValue(), isBinary, remedy);
            }
        }
    }
}

package io.muster.etcdctl;

import io.muster.common.bytes.JsonWriter;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The JSON output of an event for `-o json`. It has the member order of 2.3.8's client, which differs from the
/// server's. Directories have a value, too, and absent nodes are null.
final class JsonOutput {
    private JsonOutput() {}

    static String of(Event event) {
        JsonWriter json = new JsonWriter();
        json.open().member("action", event.action().word());
        writeNode(json.member("node"), event.node());
        writeNode(json.member("prevNode"), event.prevNode());
        return new String(json.close().toByteArray(), StandardCharsets.UTF_8);
    }

    private static void writeNode(JsonWriter json, @Nullable Node node) {
        if (node == null) {
            json.raw("null");
            return;
        }
        // The client's key for the root is empty.
        json.open().member("key", node.key().isRoot() ? "" : node.key().path());
        if (node.dir()) {
            json.member("dir").raw("true");
        }
        json.member("value", Output.value(node));
        writeNodes(json, node.nodes());
        json.unsigned("createdIndex", node.createdIndex());
        json.unsigned("modifiedIndex", node.modifiedIndex());
        Instant expiration = node.expiration();
        if (expiration != null) {
            json.moment("expiration", expiration);
        }
        if (node.ttlSeconds() != 0) {
            json.member("ttl", node.ttlSeconds());
        }
        json.close();
    }

    private static void writeNodes(JsonWriter json, List<Node> nodes) {
        if (nodes.isEmpty()) {
            json.member("nodes").raw("null");
        } else {
            json.member("nodes", nodes, JsonOutput::writeNode);
        }
    }
}

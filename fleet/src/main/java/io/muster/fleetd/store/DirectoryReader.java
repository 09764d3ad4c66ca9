package io.muster.fleetd.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.muster.fleet.json.JsonValue;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Consumer;

/// Streams the children of a v2 directory response, which may be larger than the heap. TTLs are not read.
final class DirectoryReader {
    private DirectoryReader() {}

    static void read(InputStream body, Consumer<Node> visitor) throws IOException {
        try (JsonParser json = JsonValue.FACTORY.createParser(body)) {
            json.nextToken();
            if (!enter(json, "node")) {
                throw new IOException("the response has no node");
            }
            if (enter(json, "nodes")) {
                while (json.nextToken() == JsonToken.START_OBJECT) {
                    visitor.accept(node(JsonValue.read(json)));
                }
            }
            // only a fully read response leaves the connection reusable
            body.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static boolean enter(JsonParser json, String member) throws IOException {
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (name.equals(member)) {
                return true;
            }
            json.skipChildren();
        }
        return false;
    }

    private static Node node(JsonValue json) {
        boolean directory = json.member("dir").isPresent();
        List<Node> children = json.member("nodes").map(JsonValue::items).orElse(List.of()).stream()
                .map(DirectoryReader::node)
                .toList();
        return new Node(
                Key.of(json.text("key")),
                directory ? null : json.text("value"),
                directory,
                null,
                0,
                children,
                index(json, "modifiedIndex"),
                index(json, "createdIndex"));
    }

    private static long index(JsonValue json, String name) {
        return Long.parseUnsignedLong(json.member(name).map(JsonValue::word).orElse("0"));
    }
}

package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// An event from a watch.
///
/// @param value the new value; null when there is none
/// @param previousIndex the index of the node's previous change; 0 when there is none
/// @param text the whole event without the remaining time to live, which depends on the time of the report
record WatchedEvent(
        long index, String action, String key, @Nullable String value, long previousIndex, String text) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// @throws IOException when the line is no event
    static WatchedEvent parse(String line) throws IOException {
        JsonNode event = JSON.readTree(line);
        withoutTimeLeft(event.path("node"));
        withoutTimeLeft(event.path("prevNode"));
        JsonNode node = event.path("node");
        if (!node.has("modifiedIndex")) {
            throw new IOException("not an event: " + line);
        }
        return new WatchedEvent(
                node.path("modifiedIndex").asLong(),
                event.path("action").asText(),
                node.path("key").asText(),
                node.path("value").textValue(),
                event.path("prevNode").path("modifiedIndex").asLong(),
                event.toString());
    }

    /// Whether the node no longer exists after it.
    boolean isGone() {
        return action.equals("delete") || action.equals("expire") || action.equals("compareAndDelete");
    }

    /// Whether the key's next event continues from the state after this one.
    boolean isFollowedBy(WatchedEvent next) {
        return next.previousIndex() == (isGone() ? 0 : index);
    }

    private static void withoutTimeLeft(JsonNode node) {
        if (node instanceof ObjectNode fields) {
            fields.remove("ttl");
        }
    }
}

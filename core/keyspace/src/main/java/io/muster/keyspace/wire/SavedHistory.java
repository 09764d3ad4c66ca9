package io.muster.keyspace.wire;

import static io.muster.keyspace.wire.SavedStoreReader.expect;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The events in a saved store. Clients may ask for them by index after the restart.
final class SavedHistory {
    private final Map<Long, Event> events = new LinkedHashMap<>();
    private long startIndex;

    /// Reads the member `WatcherHub` of a store.
    void read(JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        expect(json, json.currentToken(), JsonToken.START_OBJECT);
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            switch (name) {
                // both are objects around the list
                case "EventHistory", "Queue" -> read(json);
                case "Events" -> {
                    while (value != JsonToken.VALUE_NULL && json.nextToken() != JsonToken.END_ARRAY) {
                        if (json.currentToken() != JsonToken.VALUE_NULL) {
                            readEvent(json);
                        }
                    }
                }
                case "StartIndex" -> startIndex = json.getLongValue();
                default -> json.skipChildren();
            }
        }
    }

    /// The history of a store at this index. An index without an event has an empty slot.
    List<HistorySlot> slots(long index) {
        if (events.isEmpty()) {
            return List.of();
        }
        long first = Math.max(Math.max(startIndex, 1), index - Store.DEFAULT_HISTORY_SIZE + 1);
        List<HistorySlot> slots = new ArrayList<>();
        for (long slot = first; slot <= index; slot++) {
            slots.add(new HistorySlot(slot, events.get(slot)));
        }
        return slots;
    }

    private void readEvent(JsonParser json) throws IOException {
        expect(json, json.currentToken(), JsonToken.START_OBJECT);
        Action action = null;
        Node node = null;
        Node prevNode = null;
        boolean refresh = false;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "action" -> action = action(json.getText());
                case "node" -> node = node(json);
                case "prevNode" -> prevNode = node(json);
                case "refresh" -> refresh = json.getBooleanValue();
                default -> json.skipChildren();
            }
        }
        if (action == null || node == null) {
            throw new IOException("it has an event without action or node");
        }
        if (!refresh) {
            events.put(node.modifiedIndex(), new Event(action, node, prevNode, node.modifiedIndex()));
        }
    }

    private static Action action(String word) throws IOException {
        for (Action action : Action.values()) {
            if (action.word().equals(word)) {
                return action;
            }
        }
        throw new IOException("it has an event of unknown action " + word);
    }

    private static @Nullable Node node(JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        expect(json, json.currentToken(), JsonToken.START_OBJECT);
        Key key = Key.ROOT;
        String value = null;
        boolean dir = false;
        Instant expiration = null;
        long ttl = 0;
        long modifiedIndex = 0;
        long createdIndex = 0;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "key" -> key = Key.of(json.getText());
                case "value" -> value = json.getText();
                case "dir" -> dir = json.getBooleanValue();
                case "expiration" -> expiration = SavedStoreReader.time(json.getText());
                case "ttl" -> ttl = json.getLongValue();
                case "modifiedIndex" -> modifiedIndex = json.getLongValue();
                case "createdIndex" -> createdIndex = json.getLongValue();
                default -> json.skipChildren();
            }
        }
        return new Node(key, value, dir, expiration, ttl, List.of(), modifiedIndex, createdIndex);
    }
}

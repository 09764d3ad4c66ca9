package io.muster.fleet.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A JSON document. Numbers, booleans and null are kept as they are written.
public sealed interface JsonValue {
    JsonFactory FACTORY = new JsonFactory();

    record Members(Map<String, JsonValue> values) implements JsonValue {}

    record Items(List<JsonValue> values) implements JsonValue {}

    record Text(String value) implements JsonValue {}

    record Bare(String word) implements JsonValue {}

    /// Reads the first value of a text.
    ///
    /// @throws IllegalArgumentException with the reason when it is no JSON
    static JsonValue parse(String text) {
        return parse(FACTORY, text);
    }

    /// Like [#parse(String)], with a limit on tokens: a tree is many times larger than its text.
    static JsonValue parseRequest(String text) {
        var limits = StreamReadConstraints.builder().maxTokenCount(1_000_000).build();
        return parse(JsonFactory.builder().streamReadConstraints(limits).build(), text);
    }

    private static JsonValue parse(JsonFactory factory, String text) {
        try (JsonParser json = factory.createParser(text)) {
            if (json.nextToken() == null) {
                throw new IllegalArgumentException("the document is empty");
            }
            return read(json);
        } catch (JsonProcessingException e) {
            // the rest speaks of the parser
            String reason = e.getOriginalMessage().replaceFirst("(?s) ?[(\n].*", "");
            JsonLocation place = e.getLocation();
            if (place == null) {
                throw new IllegalArgumentException(e.getOriginalMessage().replaceFirst(", from `.*`", ""), e);
            }
            throw new IllegalArgumentException(
                    "%s in line %d, column %d".formatted(reason, place.getLineNr(), place.getColumnNr()), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the document cannot be read", e);
        }
    }

    /// Reads the value at the parser's current token.
    static JsonValue read(JsonParser json) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, JsonValue> members = new LinkedHashMap<>();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                members.put(name, read(json));
            }
            return new Members(members);
        }
        if (token == JsonToken.START_ARRAY) {
            List<JsonValue> items = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                items.add(read(json));
            }
            return new Items(items);
        }
        return token == JsonToken.VALUE_STRING ? new Text(json.getText()) : new Bare(json.getText());
    }

    /// A member of an object; empty for anything else, and for null.
    default Optional<JsonValue> member(String name) {
        return this instanceof Members(var values)
                ? Optional.ofNullable(values.get(name)).filter(value -> !value.equals(new Bare("null")))
                : Optional.empty();
    }

    /// The text of a member; empty without one.
    default String text(String name) {
        return member(name)
                .map(value -> value instanceof Text(String text) ? text : "")
                .orElse("");
    }

    /// A number, boolean or null as it is written; empty for anything else.
    default String word() {
        return this instanceof Bare(String word) ? word : "";
    }

    /// The members of an object that are texts; none for anything else.
    default Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        if (this instanceof Members(var values)) {
            values.forEach((name, value) -> {
                if (value instanceof Text(String text)) {
                    texts.put(name, text);
                }
            });
        }
        return texts;
    }

    /// The items of a list; none for anything else.
    default List<JsonValue> items() {
        return this instanceof Items(var values) ? values : List.of();
    }
}

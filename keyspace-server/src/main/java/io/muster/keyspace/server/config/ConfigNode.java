package io.muster.keyspace.server.config;

import com.fasterxml.jackson.core.JsonToken;
import java.util.List;

/// A YAML value with its line and its text as written, which Jackson's own tree loses: `name: 007` is not 7.
///
/// @param key its key in a mapping; otherwise empty
/// @param type its first token
/// @param children the entries of a mapping, or the items of a list
record ConfigNode(String key, int line, JsonToken type, String text, List<ConfigNode> children) {
    boolean isMapping() {
        return type == JsonToken.START_OBJECT;
    }

    boolean isList() {
        return type == JsonToken.START_ARRAY;
    }

    boolean isEmpty() {
        return type == JsonToken.VALUE_NULL || (type.isStructStart() ? children.isEmpty() : text.isEmpty());
    }
}

package io.muster.keyspace.server.config;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLAnchorReplayingFactory;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

/// A YAML value with its line and its text as written, which Jackson's own tree loses: `name: 007` is not 7.
///
/// @param key its key in a mapping; otherwise empty
/// @param type its first token
/// @param children the entries of a mapping, or the items of a list
record ConfigNode(String key, int line, JsonToken type, String text, List<ConfigNode> children) {
    /// The documents of a YAML or JSON text, with aliases resolved.
    static List<ConfigNode> parse(String text) throws IOException {
        // JSON may be indented with tabs, which the YAML parser rejects.
        String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        try (JsonParser parser = new YAMLAnchorReplayingFactory().createParser(new StringReader(yaml))) {
            return children(parser);
        }
    }

    boolean isMapping() {
        return type == JsonToken.START_OBJECT;
    }

    boolean isList() {
        return type == JsonToken.START_ARRAY;
    }

    boolean isEmpty() {
        return type == JsonToken.VALUE_NULL || (type.isStructStart() ? children.isEmpty() : text.isEmpty());
    }

    private static List<ConfigNode> children(JsonParser parser) throws IOException {
        List<ConfigNode> nodes = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != null && !token.isStructEnd(); token = parser.nextToken()) {
            int line = parser.currentTokenLocation().getLineNr();
            String key = token == JsonToken.FIELD_NAME ? parser.currentName() : "";
            JsonToken type = token == JsonToken.FIELD_NAME ? parser.nextToken() : token;
            if (type == null) {
                throw new JsonParseException(parser, "unexpected end of file");
            }
            nodes.add(
                    type.isStructStart()
                            ? new ConfigNode(key, line, type, "", children(parser))
                            : new ConfigNode(key, line, type, parser.getText(), List.of()));
        }
        return nodes;
    }
}

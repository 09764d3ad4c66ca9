package io.muster.keyspace.server.config;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses YAML or JSON as etcd does. It adds what Jackson lacks: aliases, merge keys and three escape sequences.
final class ConfigParser {
    private static final String MERGE = "<<";
    private static final int MERGED_MAX = 100_000;
    private static final Pattern ANCHOR = Pattern.compile("(?:!\\S*\\s+(?:#.*\\s+)*+)?&([^\\s,\\[\\]{}]+)");

    // The backslash before a slash, an apostrophe or a tab is replaced by the escape sequence of a noncharacter. The
    // parser decodes that only between double quotes, which shows whether to drop or to restore the backslash.
    private static final Pattern ESCAPE = Pattern.compile("(\\\\\\\\)|\\\\(?=[/'\t])");
    private static final char MARK = 0xFDD0;
    private static final String ESCAPED_MARK = "\\u" + Integer.toHexString(MARK);

    private final YAMLParser parser;
    // The parser counts code points, so this text has one char for each.
    private final String source;
    private final Map<String, ConfigNode> anchors = new HashMap<>();
    private int merged;

    private ConfigParser(YAMLParser parser, String yaml) {
        this.parser = parser;
        this.source = yaml.replaceAll("[^\\x00-\\uFFFF]", "?");
    }

    /// The documents of a text.
    static List<ConfigNode> parse(String text) throws IOException {
        // JSON may be indented with tabs, which the YAML parser rejects.
        String spaced = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        String yaml = ESCAPE.matcher(spaced)
                .replaceAll(escape -> escape.group(1) != null ? "$1" : Matcher.quoteReplacement(ESCAPED_MARK));
        try (YAMLParser parser = new YAMLFactory().createParser(new StringReader(yaml))) {
            return new ConfigParser(parser, yaml).children();
        }
    }

    private List<ConfigNode> children() throws IOException {
        List<ConfigNode> nodes = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != null && !token.isStructEnd(); token = parser.nextToken()) {
            int line = parser.currentTokenLocation().getLineNr();
            String key = token == JsonToken.FIELD_NAME ? parser.currentName() : "";
            JsonToken type = token == JsonToken.FIELD_NAME ? parser.nextToken() : token;
            if (type == null) {
                throw new JsonParseException(parser, "unexpected end of file");
            }
            nodes.add(parser.isCurrentAlias() ? alias(key, line) : value(key, line, type));
        }
        return nodes;
    }

    private ConfigNode alias(String key, int line) throws IOException {
        ConfigNode target = anchors.get(parser.getText());
        if (target == null) {
            throw new JsonParseException(parser, "the alias *" + parser.getText() + " has no anchor before it");
        }
        return new ConfigNode(key, line, target.type(), target.text(), target.children());
    }

    private ConfigNode value(String key, int line, JsonToken type) throws IOException {
        String anchor = type.isStructStart() ? parser.getObjectId() : scalarAnchor();
        ConfigNode node =
                switch (type) {
                    case START_OBJECT -> new ConfigNode(key, line, type, "", merge(children()));
                    case START_ARRAY -> new ConfigNode(key, line, type, "", children());
                    default -> new ConfigNode(key, line, type, scalarText(), List.of());
                };
        if (anchor != null) {
            anchors.put(anchor, node);
        }
        return node;
    }

    // Jackson reports only the anchors of mappings and lists.
    private @Nullable String scalarAnchor() {
        int start = (int) parser.currentTokenLocation().getCharOffset();
        int end = (int) parser.currentLocation().getCharOffset();
        Matcher anchor = ANCHOR.matcher(source).region(start, end);
        return anchor.lookingAt() ? anchor.group(1) : null;
    }

    private String scalarText() throws IOException {
        return parser.getText().replace(String.valueOf(MARK), "").replace(ESCAPED_MARK, "\\");
    }

    // As in etcd, a merged entry replaces the entries above it, and the first mapping of a list wins.
    private List<ConfigNode> merge(List<ConfigNode> written) throws IOException {
        List<ConfigNode> entries = new ArrayList<>();
        Set<String> below = new HashSet<>();
        for (ConfigNode entry : written.reversed()) {
            if (!entry.key().equals(MERGE)) {
                entries.add(entry);
                below.add(entry.key());
                continue;
            }
            for (ConfigNode mapping : entry.isList() ? entry.children() : List.of(entry)) {
                merged += 1 + mapping.children().size();
                if (!mapping.isMapping() || merged > MERGED_MAX) {
                    throw new JsonParseException(
                            parser,
                            "the key << on line " + entry.line()
                                    + " takes a mapping or a list of mappings, with at most " + MERGED_MAX
                                    + " entries in total");
                }
                for (ConfigNode inherited : mapping.children().reversed()) {
                    if (below.add(inherited.key())) {
                        entries.add(inherited);
                    }
                }
            }
        }
        return entries.reversed();
    }
}

package io.muster.etcdctl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.Utf8;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/// The formats of exported files. A document is a text, or a mapping from names to documents. Numbers and
/// booleans count as text in their own spelling.
enum DocumentFormat {
    JSON {
        @Override
        Object read(String text) {
            JsonFactory factory = JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .maxNameLength(Integer.MAX_VALUE)
                            .maxStringLength(Integer.MAX_VALUE)
                            .build())
                    .build();
            try (JsonParser json = factory.createParser(text)) {
                json.nextToken();
                Object document = value(json);
                if (json.nextToken() != null) {
                    throw fault(json, "unexpected text after the end");
                }
                return document;
            } catch (JsonProcessingException e) {
                String line =
                        e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
                String cause = e instanceof JsonEOFException
                        ? "the document ends too early; is the file truncated?"
                        : e.getOriginalMessage();
                throw new IllegalArgumentException(line + cause, e);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        String write(Map<?, ?> document) {
            StringWriter text = new StringWriter();
            JsonFactory factory = JsonFactory.builder()
                    .streamWriteConstraints(StreamWriteConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .build())
                    .build();
            try (JsonGenerator json = factory.createGenerator(text).useDefaultPrettyPrinter()) {
                generate(json, document);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return text + "\n";
        }
    },
    YAML {
        @Override
        Object read(String text) {
            try {
                LoaderOptions options = new LoaderOptions();
                options.setCodePointLimit(Integer.MAX_VALUE);
                options.setNestingDepthLimit(DEPTH_MAX);
                Node root = new Yaml(options).compose(new StringReader(text));
                if (root == null) {
                    throw new IllegalArgumentException("there is nothing in it");
                }
                return value(root, Collections.newSetFromMap(new IdentityHashMap<>()));
            } catch (YAMLException e) {
                throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
            }
        }

        @Override
        String write(Map<?, ?> document) {
            return YamlWriter.write(document);
        }
    };

    // A key has at most 1,000 levels; the root and the attributes of an expiring key add some.
    private static final int DEPTH_MAX = 1_005;

    /// Parses a document.
    ///
    /// @throws IllegalArgumentException with line and reason when the text is malformed
    abstract Object read(String text);

    /// The document as text.
    abstract String write(Map<?, ?> document);

    /// The requested format, else that of the file's extension, else the fallback.
    static DocumentFormat of(String asked, String file, DocumentFormat fallback) throws CommandFailure {
        String name = asked.isEmpty() ? file.substring(file.lastIndexOf('.') + 1) : asked;
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "yaml", "yml" -> YAML;
            case "json" -> JSON;
            default -> {
                if (!asked.isEmpty()) {
                    throw new CommandFailure(
                            ExitCode.BAD_ARGUMENTS, "no such format: " + asked + "; give json or yaml");
                }
                yield fallback;
            }
        };
    }

    /// The format of a text: YAML if it starts like a block mapping.
    static DocumentFormat guess(String text) {
        String start = text.stripLeading();
        String line = start.lines().findFirst().orElse("");
        boolean isMapping =
                line.endsWith(":") || line.contains("\": ") || line.matches("(?s)[^\"].*: .*|(\\? |#|---).*");
        return isMapping && !start.startsWith("{") ? YAML : JSON;
    }

    // Earlier versions exported text with control characters as base64.
    private static String text(ScalarNode scalar) {
        return scalar.getTag().equals(Tag.BINARY)
                ? Utf8.decode(Base64.getDecoder().decode(scalar.getValue().replaceAll("\\s", "")))
                : scalar.getValue();
    }

    private static Object value(JsonParser json) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, Object> mapping = new LinkedHashMap<>();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                mapping.put(name, value(json));
            }
            return mapping;
        }
        if (token == null || !token.isScalarValue() || token == JsonToken.VALUE_NULL) {
            throw fault(json, "neither a text nor a mapping");
        }
        return json.getText();
    }

    private static IllegalArgumentException fault(JsonParser json, String what) {
        return new IllegalArgumentException(
                "line " + json.currentTokenLocation().getLineNr() + ": " + what);
    }

    private static void generate(JsonGenerator json, Object document) throws IOException {
        switch (document) {
            case Map<?, ?> mapping -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> member : mapping.entrySet()) {
                    json.writeFieldName(String.valueOf(member.getKey()));
                    generate(json, member.getValue());
                }
                json.writeEndObject();
            }
            case Long number -> json.writeNumber(number);
            default -> json.writeString(String.valueOf(document));
        }
    }

    // Each node once: with aliases, a short text could describe an endless tree.
    private static Object value(Node node, Set<Node> seen) {
        if (!seen.add(node)) {
            throw fault(node.getStartMark(), "aliases are not understood; write it out");
        }
        if (node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL)) {
            return text(scalar);
        }
        if (!(node instanceof MappingNode mapping)) {
            throw fault(node.getStartMark(), "neither a text nor a mapping; write '' for an empty text");
        }
        Map<String, Object> document = new LinkedHashMap<>();
        for (NodeTuple member : mapping.getValue()) {
            if (!(member.getKeyNode() instanceof ScalarNode name)) {
                throw fault(member.getKeyNode().getStartMark(), "the name of a key is a text");
            }
            if (document.put(text(name), value(member.getValueNode(), seen)) != null) {
                throw fault(name.getStartMark(), "'" + name.getValue() + "' is there twice");
            }
        }
        return document;
    }

    private static IllegalArgumentException fault(Mark mark, String what) {
        return new IllegalArgumentException("line " + (mark.getLine() + 1) + ": " + what);
    }
}

package io.muster.api.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Another way to read a value that is JSON.
record ValueFormat(String id, String name, String text) {
    // Indentation makes a copy many times as long as its value.
    private static final int CHARS_MAX = 200_000;
    private static final int LEVELS_MAX = 100;

    // Canonical field names would stay in the factory after the page is sent.
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(LEVELS_MAX).build())
            .build();
    private static final YAMLFactory YAML = YAMLFactory.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
            .build();

    /// None unless the value is one JSON object or list. A format that exceeds a limit is left out.
    static List<ValueFormat> of(String value) {
        String text = value.strip();
        if (!isStructure(text)) {
            return List.of();
        }
        return Stream.of(written(text, JSON, "json", "Indented JSON"), written(text, YAML, "yaml", "YAML"))
                .flatMap(Optional::stream)
                .filter(format -> !format.text().equals(text))
                .toList();
    }

    /// The value as indented JSON; empty unless it is one JSON object or list within the limits.
    static Optional<String> indented(String value) {
        String text = value.strip();
        return isStructure(text) ? written(text, JSON, "json", "").map(ValueFormat::text) : Optional.empty();
    }

    private static boolean isStructure(String text) {
        return text.startsWith("{") || text.startsWith("[");
    }

    private static Optional<ValueFormat> written(String text, JsonFactory format, String id, String name) {
        Bounded out = new Bounded();
        try (JsonParser in = JSON.createParser(text);
                JsonGenerator generator = format.createGenerator(out)) {
            if (format == JSON) {
                generator.setPrettyPrinter(new DefaultPrettyPrinter());
            }
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isNumeric()) {
                    // A number stays as it was written.
                    generator.writeNumber(in.getText());
                } else {
                    generator.copyCurrentEvent(in);
                }
                if (in.getParsingContext().inRoot() && in.nextToken() != null) {
                    throw new IOException("more than one JSON value");
                }
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(new ValueFormat(id, name, out.text.toString().strip()));
    }

    private static final class Bounded extends Writer {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void write(char[] chars, int offset, int length) throws IOException {
            if (text.length() + length > CHARS_MAX) {
                throw new IOException("longer than " + CHARS_MAX + " characters");
            }
            text.append(chars, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}

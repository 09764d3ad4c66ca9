package io.muster.keyspace.server.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Another way to read a value that is JSON.
record ValueFormat(String id, String name, String text) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final YAMLFactory YAML = YAMLFactory.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
            .build();

    /// None unless the value is a JSON object or list.
    static List<ValueFormat> of(String value) {
        String text = value.strip();
        if (!text.startsWith("{") && !text.startsWith("[")) {
            return List.of();
        }
        return Stream.of(written(text, JSON, "json", "Indented JSON"), written(text, YAML, "yaml", "YAML"))
                .flatMap(Optional::stream)
                .filter(format -> !format.text().equals(text))
                .toList();
    }

    private static Optional<ValueFormat> written(String text, JsonFactory format, String id, String name) {
        StringWriter out = new StringWriter();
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
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(new ValueFormat(id, name, out.toString().strip()));
    }
}

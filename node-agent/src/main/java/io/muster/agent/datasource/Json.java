package io.muster.agent.datasource;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The JSON of metadata services. A missing value and one of another type count as not set.
public final class Json {
    private static final JsonMapper MAPPER = new JsonMapper();

    private Json() {}

    /// Parses an object.
    ///
    /// @param what the name of the text, for the message
    /// @throws FetchFailed when it is not a JSON object
    public static JsonNode object(String text, String what) throws FetchFailed {
        try {
            JsonNode node = MAPPER.readTree(text);
            if (node.isObject()) {
                return node;
            }
            throw new FetchFailed(what + " is not a JSON object");
        } catch (JsonProcessingException e) {
            throw new FetchFailed(
                    "%s is not JSON: line %d: %s"
                            .formatted(
                                    what,
                                    e.getLocation() == null
                                            ? 1
                                            : e.getLocation().getLineNr(),
                                    e.getOriginalMessage()),
                    e);
        }
    }

    /// The object in a file, or an empty node if the file is missing or damaged.
    static JsonNode optionalFile(Path file) throws InterruptedException {
        try {
            return Files.exists(file)
                    ? object(new String(FileSource.read(file), StandardCharsets.UTF_8), file.toString())
                    : MAPPER.missingNode();
        } catch (FetchFailed _) {
            return MAPPER.missingNode();
        }
    }

    static @Nullable String string(JsonNode node, String field) {
        JsonNode value = node.path(field);
        return value.isTextual() && !value.textValue().isEmpty() ? value.textValue() : null;
    }

    static List<String> strings(JsonNode list) {
        List<String> all = new ArrayList<>();
        list.forEach(value -> {
            if (value.isTextual()) {
                all.add(value.textValue());
            }
        });
        return all;
    }
}

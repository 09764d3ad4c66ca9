package io.muster.traffic.inventory;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/// The reports as JSON. It is ASCII, so a client's name or key cannot act on a terminal.
public final class ClientJson {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    private ClientJson() {}

    public static String write(Record report) {
        try {
            return JSON.writeValueAsString(report);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a report has no JSON form", e);
        }
    }

    /// Reads a report.
    ///
    /// @throws IOException when it is malformed
    public static <R extends Record> R read(String json, Class<R> type) throws IOException {
        JsonNode tree = JSON.readTree(json);
        // Releases up to 0.4.0 send none of these fields.
        for (JsonNode client : tree.path("clients")) {
            if (client instanceof ObjectNode fields) {
                fields.putIfAbsent("claimedBy", fields.textNode(""));
                if (fields.get("certificate") instanceof ObjectNode certificate) {
                    certificate.putIfAbsent("cas", fields.arrayNode());
                    certificate.putIfAbsent("holder", fields.textNode(""));
                }
            }
        }
        R report = tree.isObject() ? JSON.treeToValue(tree, type) : null;
        if (report == null) {
            throw new IOException("the report is not a JSON object");
        }
        return report;
    }
}

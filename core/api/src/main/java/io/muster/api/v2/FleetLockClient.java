package io.muster.api.v2;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.regex.Pattern;

/// The body of a FleetLock request.
///
/// @param id of the machine
/// @param group as locksmith names it: empty for `default`, which shares the lock of machines without a group
record FleetLockClient(String id, String group) {
    private static final int BODY_BYTES_MAX = 8 << 10;
    private static final int NAME_CHARS_MAX = 255;
    private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9.-]+");

    // Ids appear in logs and terminals, and must be read back from the lock as they were written.
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}]");

    // Canonical field names would stay in the factory after the request.
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build());

    /// @throws IllegalArgumentException with a message for the client
    static FleetLockClient of(byte[] body) {
        if (body.length > BODY_BYTES_MAX) {
            throw new IllegalArgumentException("the body has " + body.length + " bytes; the limit is " + BODY_BYTES_MAX
                    + ", and " + NAME_CHARS_MAX + " characters each for id and group");
        }
        JsonNode parameters;
        try {
            parameters = JSON.readTree(body).path("client_params");
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is no JSON; it needs client_params with id and group", e);
        }
        String id = name(parameters, "id");
        String group = name(parameters, "group");
        if (id.isEmpty()) {
            throw new IllegalArgumentException("client_params has no id; give the machine's");
        }
        if (UNPRINTABLE.matcher(id).find()) {
            throw new IllegalArgumentException("the id has a control character or invalid Unicode; use printable text");
        }
        if (!GROUP.matcher(group).matches()) {
            throw new IllegalArgumentException(
                    "client_params has the group '" + group + "'; use letters, digits, dots and dashes");
        }
        return new FleetLockClient(id, group.equals("default") ? "" : group);
    }

    private static String name(JsonNode parameters, String field) {
        String name = parameters.path(field).asText("");
        if (name.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the " + field + " has " + name.length() + " characters; use at most " + NAME_CHARS_MAX);
        }
        return name;
    }
}

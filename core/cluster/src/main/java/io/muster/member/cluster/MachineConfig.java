package io.muster.member.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules by which etcd 0.4 keeps its machines, stored under `/_etcd/config`. A missing value has its
/// default, and a value that is too small is raised to the minimum.
///
/// @param activeSize the number of active machines
/// @param removeDelay the seconds that a machine may be silent before it is removed
/// @param syncInterval the seconds between two attempts of a standby to join
public record MachineConfig(int activeSize, double removeDelay, double syncInterval) {
    public static final Key KEY = Key.of("/_etcd/config");

    private static final String REQUESTED = "requested";
    private static final int ACTIVE_SIZE_MIN = 3;
    private static final double REMOVE_DELAY_MIN = 2;
    private static final double SYNC_INTERVAL_MIN = 1;
    /// The default values.
    public static final MachineConfig DEFAULT = new MachineConfig(9, 1800, 5);
    private static final ObjectMapper JSON = new ObjectMapper();

    public MachineConfig {
        activeSize = Math.max(ACTIVE_SIZE_MIN, activeSize);
        removeDelay = Math.max(REMOVE_DELAY_MIN, removeDelay);
        syncInterval = Math.max(SYNC_INTERVAL_MIN, syncInterval);
    }

    /// Reads the stored value, which may be malformed because users can write it.
    public static MachineConfig kept(@Nullable String value) {
        return value == null ? DEFAULT : parse(value).orElse(DEFAULT);
    }

    /// Reads only the rules that [#textWithRequested] has listed. The others never remove a member.
    public static MachineConfig requested(@Nullable String value) {
        JsonNode stored = tree(value == null ? "" : value);
        Set<String> names =
                stored.path(REQUESTED).valueStream().map(JsonNode::asText).collect(Collectors.toSet());
        MachineConfig all = kept(value);
        return new MachineConfig(
                names.contains("activeSize") ? all.activeSize : Integer.MAX_VALUE,
                names.contains("removeDelay") ? all.removeDelay : Integer.MAX_VALUE,
                all.syncInterval);
    }

    /// Reads a JSON object; empty when the text is not one.
    public static Optional<MachineConfig> parse(String text) {
        JsonNode given = tree(text);
        return given.isObject()
                ? Optional.of(new MachineConfig(
                        given.path("activeSize").asInt(DEFAULT.activeSize),
                        given.path("removeDelay").asDouble(DEFAULT.removeDelay),
                        given.path("syncInterval").asDouble(DEFAULT.syncInterval)))
                : Optional.empty();
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            return JSON.missingNode();
        }
    }

    /// The stored and displayed form. Whole seconds have no fraction.
    public ObjectNode json() {
        ObjectNode json = JSON.createObjectNode().put("activeSize", activeSize);
        put(json, "removeDelay", removeDelay);
        put(json, "syncInterval", syncInterval);
        return json;
    }

    /// The value of [#KEY].
    public String text() {
        return json().toString();
    }

    /// The same, with a list of the rules for which an administrator's request has a number.
    public String textWithRequested(String request) {
        JsonNode given = tree(request);
        ObjectNode json = json();
        ArrayNode names = json.putArray(REQUESTED);
        Stream.of("activeSize", "removeDelay")
                .filter(name -> given.path(name).isNumber())
                .forEach(names::add);
        return json.toString();
    }

    /// How long a machine may be silent.
    public Duration patience() {
        return Duration.ofMillis(Math.round(removeDelay * 1000));
    }

    private static void put(ObjectNode json, String name, double value) {
        if (value == Math.rint(value)) {
            json.put(name, (long) value);
        } else {
            json.put(name, value);
        }
    }
}

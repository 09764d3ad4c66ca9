package io.muster.keyspace.server.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.FlagTable;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/// The options of etcd 0.4 from TOML files: its own `/etc/etcd/etcd.conf`, and the file of `-config`, which
/// wins. An option has the name of its flag with underscores. Options whose flags begin with `peer-` or
/// `cluster-` are in a table of that name. Source: `configuration.md` of etcd 0.4.
final class V04File {
    private static final Path SYSTEM = Path.of("/etc/etcd/etcd.conf");
    private static final TomlMapper TOML = new TomlMapper();
    private static final Map<String, String> OTHER_NAMES =
            Map.of("verbose", "v", "very-verbose", "vv", "very-very-verbose", "vvv", "cpu-profile-file", "cpuprofile");

    private final FlagTable table;
    private final Map<Flag, String> values = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private V04File(FlagTable table) {
        this.table = table;
    }

    /// Reads the existing files.
    ///
    /// @param named the value of `-config`; empty when it is absent
    static V04File read(String named, FlagTable table) {
        V04File file = new V04File(table);
        if (Files.exists(SYSTEM)) {
            file.read(SYSTEM);
        }
        if (!named.isEmpty()) {
            try {
                file.read(Path.of(named));
            } catch (InvalidPathException e) {
                file.faults.add("--config=" + named + " is not a path: " + e.getReason());
            }
        }
        return file;
    }

    /// The values, unchecked.
    Map<Flag, String> values() {
        return values;
    }

    List<String> faults() {
        return faults;
    }

    /// Warnings about unknown options.
    List<String> warnings() {
        return warnings;
    }

    private void read(Path path) {
        try {
            read(path, "", TOML.readTree(Files.readString(path)));
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            faults.add("the configuration file " + path + " is not valid TOML: line " + line + ": "
                    + e.getOriginalMessage().lines().findFirst().orElse("it is malformed"));
        } catch (IOException e) {
            faults.add("the configuration file " + path + " cannot be read: " + Reason.of(e));
        }
    }

    private void read(Path path, String prefix, JsonNode options) {
        options.properties().forEach(option -> {
            String name = prefix + option.getKey().replace('_', '-');
            JsonNode value = option.getValue();
            Optional<Flag> flag = table.named(OTHER_NAMES.getOrDefault(name, name));
            if (value.isObject() && prefix.isEmpty()) {
                read(path, name + "-", value);
            } else if (flag.isEmpty() || value.isObject()) {
                warnings.add("the configuration file " + path + " has '" + option.getKey() + "', which is unknown");
            } else {
                values.put(flag.get(), text(value));
            }
        });
    }

    private static String text(JsonNode value) {
        if (value.isArray()) {
            return StreamSupport.stream(value.spliterator(), false)
                    .map(JsonNode::asText)
                    .collect(Collectors.joining(","));
        }
        return value.isNumber() ? value.decimalValue().stripTrailingZeros().toPlainString() : value.asText();
    }
}

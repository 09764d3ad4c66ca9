package io.muster.common.etcd;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The flags of one etcd generation, in the order of `--help`.
///
/// @param shortcuts alternative names of some flags
/// @param variables alternative variables of some flags
public record FlagTable(Map<String, Flag> byName, Map<String, String> shortcuts, Map<String, String> variables) {
    public FlagTable {
        byName = Collections.unmodifiableMap(new LinkedHashMap<>(byName));
        shortcuts = Map.copyOf(shortcuts);
        variables = Map.copyOf(variables);
    }

    /// Creates a table. A later flag replaces an earlier one with the same name.
    static FlagTable of(List<Flag> flags, Map<String, String> shortcuts, Map<String, String> variables) {
        Map<String, Flag> byName = new LinkedHashMap<>();
        flags.forEach(flag -> byName.put(flag.name(), flag));
        return new FlagTable(byName, shortcuts, variables);
    }

    /// The flag with this name or shortcut.
    public Optional<Flag> named(String name) {
        return Optional.ofNullable(byName.get(shortcuts.getOrDefault(name, name)));
    }

    /// The flags by their variables.
    public Map<String, Flag> byVariable() {
        Map<String, Flag> byVariable = new HashMap<>();
        byName.values().forEach(flag -> byVariable.put(flag.variable(), flag));
        variables.forEach((variable, name) -> named(name).ifPresent(flag -> byVariable.put(variable, flag)));
        return byVariable;
    }
}

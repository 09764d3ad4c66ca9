package io.muster.fleet.plan;

import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What the section `[X-Fleet]` of a unit asks of the machine it runs on.
///
/// @param machineId the machine it must be, by its whole id or the first 8 digits
/// @param peers the units that must be on the same machine
/// @param metadata the values of which the machine must have one, for each key
/// @param conflicts the units that must not be on the same machine
/// @param replaces the units that make room for this one
/// @param global whether it runs on every machine that fits
public record Requirements(
        Optional<String> machineId,
        List<String> peers,
        Map<String, Set<String>> metadata,
        List<Glob> conflicts,
        List<Glob> replaces,
        boolean global) {
    private static final String SECTION = "X-Fleet";
    private static final Set<String> TRUE = Set.of("true", "yes", "1", "on", "t");
    private static final int SHORT_ID = 8;

    /// Each option with its older names, which still count.
    private static final List<String> MACHINE_ID =
            List.of("MachineID", "X-ConditionMachineID", "X-ConditionMachineBootID");

    private static final List<String> MACHINE_OF = List.of("MachineOf", "X-ConditionMachineOf");
    private static final List<String> MACHINE_METADATA = List.of("MachineMetadata", "X-ConditionMachineMetadata");
    private static final List<String> CONFLICTS = List.of("Conflicts", "X-Conflicts");
    private static final List<String> REPLACES = List.of("Replaces");
    private static final List<String> GLOBAL = List.of("Global");

    private static final Requirements NONE =
            new Requirements(Optional.empty(), List.of(), Map.of(), List.of(), List.of(), false);

    public Requirements {
        peers = List.copyOf(peers);
        metadata = Map.copyOf(metadata);
        conflicts = List.copyOf(conflicts);
        replaces = List.copyOf(replaces);
    }

    /// Reads the requirements of a unit. It never fails: what makes no sense asks for nothing, or for what
    /// no machine has.
    public static Requirements of(UnitName name, UnitFile file) {
        if (!file.has(SECTION)) {
            return NONE;
        }
        List<String> global = values(name, file, GLOBAL);
        return new Requirements(
                values(name, file, MACHINE_ID).stream().findFirst(),
                values(name, file, MACHINE_OF),
                metadata(values(name, file, MACHINE_METADATA)),
                globs(values(name, file, CONFLICTS)),
                globs(values(name, file, REPLACES)),
                !global.isEmpty() && TRUE.contains(global.getLast().toLowerCase(Locale.ROOT)));
    }

    /// The options of the section that mean nothing to fleet, in order.
    public static List<String> unrecognized(UnitFile file) {
        Set<String> known = new LinkedHashSet<>();
        Stream.of(MACHINE_ID, MACHINE_OF, MACHINE_METADATA, CONFLICTS, REPLACES, GLOBAL)
                .forEach(known::addAll);
        return file.options().stream()
                .filter(option -> option.section().equals(SECTION) && !known.contains(option.name()))
                .map(UnitOption::name)
                .distinct()
                .toList();
    }

    /// Why these requirements cannot be met together, in the words of the original.
    public Optional<String> refusal() {
        Map<String, Boolean> given = new LinkedHashMap<>();
        given.put("Peers", !peers.isEmpty());
        given.put("Conflicts", !conflicts.isEmpty());
        given.put("Global", global);
        given.put("Replaces", !replaces.isEmpty());
        if (machineId.isPresent()) {
            return together("MachineID", given, List.of("Peers", "Conflicts", "Global", "Replaces"));
        }
        return (global ? together("Global", given, List.of("Peers", "Replaces")) : Optional.<String>empty())
                .or(() -> conflicts.isEmpty() ? Optional.empty() : together("Conflicts", given, List.of("Replaces")))
                .or(() -> unresolvable("conflict", conflicts))
                .or(() -> unresolvable("replace", replaces));
    }

    /// Whether the machine is the one that is asked for, if any is.
    boolean acceptsId(String id) {
        return machineId
                .filter(asked -> !asked.equals(id) && !(asked.length() == SHORT_ID && id.startsWith(asked)))
                .isEmpty();
    }

    boolean acceptsMetadata(Map<String, String> present) {
        for (Map.Entry<String, Set<String>> asked : metadata.entrySet()) {
            String value = present.get(asked.getKey());
            if (value == null || !asked.getValue().contains(value)) {
                return false;
            }
        }
        return true;
    }

    /// Whether the other unit must leave a machine for this one to run there.
    public boolean excludes(String unit) {
        return replaces(unit) || conflicts.stream().anyMatch(glob -> glob.matches(unit));
    }

    boolean replaces(String unit) {
        return replaces.stream().anyMatch(glob -> glob.matches(unit));
    }

    private static Optional<String> together(String option, Map<String, Boolean> given, List<String> others) {
        return others.stream()
                .filter(other -> given.getOrDefault(other, false))
                .findFirst()
                .map(other -> option + " cannot be used with " + other);
    }

    private Optional<String> unresolvable(String kind, List<Glob> globs) {
        return peers.stream()
                .flatMap(peer -> globs.stream()
                        .filter(glob -> glob.matches(peer))
                        .map(glob ->
                                "unresolvable requirements: peer \"%s\" matches %s \"%s\"".formatted(peer, kind, glob)))
                .findFirst();
    }

    private static List<String> values(UnitName name, UnitFile file, List<String> options) {
        return options.stream()
                .flatMap(option -> file.values(SECTION, option).stream())
                .flatMap(line -> unquoted(line.replace("\\\n", " ").strip()).stream())
                .map(name::fill)
                .toList();
    }

    /// The values of a line such as `"a=1" "b=2"`. A line that does not begin and end with quotes is one
    /// value.
    private static List<String> unquoted(String line) {
        if (line.length() < 2 || !line.startsWith("\"") || !line.endsWith("\"")) {
            return line.isEmpty() ? List.of() : List.of(line);
        }
        String[] parts = line.split("\"", -1);
        List<String> values = new ArrayList<>();
        for (int quoted = 1; quoted < parts.length; quoted += 2) {
            values.add(parts[quoted]);
        }
        return values;
    }

    private static Map<String, Set<String>> metadata(List<String> pairs) {
        Map<String, Set<String>> metadata = new LinkedHashMap<>();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals > 0 && equals < pair.length() - 1) {
                metadata.computeIfAbsent(pair.substring(0, equals), _ -> new LinkedHashSet<>())
                        .add(pair.substring(equals + 1));
            }
        }
        return metadata;
    }

    private static List<Glob> globs(List<String> values) {
        return values.stream()
                .flatMap(value -> Stream.of(value.split("\\s+")))
                .filter(pattern -> !pattern.isEmpty())
                .map(Glob::new)
                .distinct()
                .toList();
    }
}

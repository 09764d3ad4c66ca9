package io.muster.fleet.unit;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What a unit file implies about how systemd starts and stops the unit.
public record UnitBehavior(UnitName name, UnitFile file) {
    private static final Set<String> BINDINGS = Set.of("BindsTo", "BindTo");
    private static final Set<String> REQUIREMENTS = Set.of("Requires", "Requisite", "PartOf");
    private static final Set<String> OTHER_LINKS = Set.of(
            "Wants",
            "Upholds",
            "WantedBy",
            "RequiredBy",
            "UpheldBy",
            "Unit",
            "Service",
            "Sockets",
            "MachineOf",
            "X-ConditionMachineOf");
    private static final Pattern SEPARATOR = Pattern.compile("(?:\\\\\n|[\\s\"])++");

    /// Whether `inactive` is a normal result of a start: the unit has finished, or a condition skipped it.
    public boolean mayBeInactive() {
        return runsOnce()
                || file.options().stream()
                        .anyMatch(option -> option.name().startsWith("Condition")
                                || option.name().equals("ExecCondition"));
    }

    private boolean runsOnce() {
        return file.last("Service", "Type").orElse("").equals("oneshot")
                && !file.last("Service", "RemainAfterExit").orElse("").matches("(?i)1|y|yes|t|true|on");
    }

    /// The units whose stop also stops this one. A finished oneshot is not affected by its requirements.
    public Stream<String> boundTo() {
        return runsOnce() ? named(BINDINGS) : Stream.concat(named(BINDINGS), named(REQUIREMENTS));
    }

    /// The units that may start this one or be started by it, including the service of a timer or socket.
    public Stream<String> linked() {
        return Stream.concat(
                Stream.of(name.stem() + ".service"),
                Stream.of(BINDINGS, REQUIREMENTS, OTHER_LINKS).flatMap(this::named));
    }

    private Stream<String> named(Set<String> options) {
        return file.options().stream()
                .filter(option -> options.contains(option.name()))
                .flatMap(option -> SEPARATOR.splitAsStream(option.value()))
                .map(name::fill);
    }
}

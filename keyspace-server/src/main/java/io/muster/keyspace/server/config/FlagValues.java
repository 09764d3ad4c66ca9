package io.muster.keyspace.server.config;

import io.muster.flags.Booleans;
import io.muster.flags.FlagScanner;
import io.muster.keyspace.server.api.Dialect;
import io.muster.keyspace.server.config.Flag.Kind;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The values of flags from the command line, the environment and, for etcd 0.4, files. Each value is checked
/// alone, not yet against the others.
///
/// Messages are those of Go's flag package, which etcd's users know. The first operand ends the flags.
final class FlagValues {
    private static final String PREFIX = "ETCD_";

    private final FlagTable table;
    private final Dialect dialect;
    private final Map<Flag, String> given = new LinkedHashMap<>();
    private final List<String> usageFaults = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean helpAsked;

    /// Reads all sources. The command line wins over variables, and variables win over files. Empty variables
    /// count as absent.
    FlagValues(List<String> args, Map<String, String> environment) {
        dialect = dialect(args, environment);
        table = EtcdFlags.of(dialect);
        readArguments(new FlagScanner(args));
        readEnvironment(new TreeMap<>(environment));
        if (dialect == Dialect.V0_4) {
            readFiles();
        }
        warnOfFlagsWithoutEffect();
    }

    /// The value of `--compat`; the default when it is absent or invalid.
    Dialect dialect() {
        return dialect;
    }

    FlagTable table() {
        return table;
    }

    boolean helpAsked() {
        return helpAsked;
    }

    /// The faults of the command line, for exit code 2.
    List<String> usageFaults() {
        return usageFaults;
    }

    /// All other faults, for exit code 1.
    List<String> faults() {
        return faults;
    }

    /// The recognized variables, for the log.
    List<String> notices() {
        return notices;
    }

    List<String> warnings() {
        return warnings;
    }

    /// Adds a warning for the log.
    void warn(String line) {
        warnings.add(line);
    }

    boolean isGiven(String name) {
        return given.containsKey(flag(name));
    }

    /// The given value, otherwise the default.
    String text(String name) {
        Flag flag = flag(name);
        return given.getOrDefault(flag, flag.preset());
    }

    boolean isOn(String name) {
        return Booleans.parse(text(name)).orElse(false);
    }

    /// The value of a count. One that is too large is a fault, and gives the default.
    int count(String name) {
        String text = text(name);
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            faults.add("--" + name + "=" + text + " is too large; use at most " + Integer.MAX_VALUE);
            return Integer.parseInt(flag(name).preset());
        }
    }

    /// The value of a number of bytes, which may be larger.
    long bytes(String name) {
        String text = text(name);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            faults.add("--" + name + "=" + text + " is too large; use at most " + Long.MAX_VALUE);
            return 0;
        }
    }

    /// Like [#count], for a flag whose 0 means the default, as in etcd.
    int countOrPreset(String name) {
        int count = count(name);
        return count > 0 ? count : Integer.parseInt(flag(name).preset());
    }

    /// The value of a [Kind.Seconds].
    double seconds(String name) {
        return Double.parseDouble(text(name));
    }

    /// The value of a file's name; null when it is empty, or a fault.
    @Nullable
    Path path(String name) {
        String text = text(name);
        try {
            return text.isEmpty() ? null : Path.of(text);
        } catch (InvalidPathException e) {
            faults.add("--" + name + "=" + text + " is not a path: " + e.getReason());
            return null;
        }
    }

    private Flag flag(String name) {
        return table.named(name).orElseThrow(() -> new IllegalArgumentException("no flag " + name));
    }

    // The meaning of other flags depends on this one, so it is read first.
    private static Dialect dialect(List<String> args, Map<String, String> environment) {
        String word = environment.getOrDefault(PREFIX + "COMPAT", "");
        // Without a table, any argument may be a value, so none is skipped.
        for (int i = 0; i < args.size(); i++) {
            FlagScanner scanner = new FlagScanner(args.subList(i, args.size()));
            if (scanner.next() && scanner.name().equals("compat")) {
                word = Objects.requireNonNullElse(scanner.value(false), word);
            }
        }
        return Dialect.words().contains(word) ? Dialect.of(word) : Dialect.V2_3;
    }

    private void readArguments(FlagScanner scanner) {
        while (scanner.next()) {
            if (scanner.isTerminator() || scanner.isOperand()) {
                if (!scanner.rest().isEmpty()) {
                    faults.add(ConfigReader.verifying("'" + scanner.rest().getFirst() + "' is not a valid flag"));
                }
                return;
            }
            readFlag(scanner);
        }
    }

    private void readFlag(FlagScanner scanner) {
        String name = scanner.name();
        if (name.isEmpty() || name.startsWith("-")) {
            usageFaults.add("bad flag syntax: " + scanner.argument());
            return;
        }
        Optional<Flag> found = table.named(name);
        if (found.isEmpty()) {
            if (name.equals("help") || name.equals("h")) {
                helpAsked = true;
            } else {
                usageFaults.add("flag provided but not defined: -" + name);
            }
            return;
        }
        Flag flag = found.get();
        String text = scanner.value(flag.kind().standsAlone());
        if (text == null) {
            usageFaults.add("flag needs an argument: -" + name);
            return;
        }
        String start = flag.kind() instanceof Kind.Switch ? "invalid boolean value \"" : "invalid value \"";
        String place = flag.kind() instanceof Kind.Switch ? "\" for -" : "\" for flag -";
        take(flag, text).ifPresent(reason -> usageFaults.add(start + text + place + name + ": " + reason));
    }

    private void readEnvironment(Map<String, String> environment) {
        Map<String, Flag> byVariable = table.byVariable();
        environment.forEach((variable, value) -> {
            if (!variable.startsWith(PREFIX) || value.isEmpty()) {
                return;
            }
            Flag flag = byVariable.get(variable);
            if (flag == null) {
                // The value is not logged, because variables of containers often contain passwords.
                warnings.add("unrecognized environment variable " + variable);
            } else if (given.containsKey(flag)) {
                warnings.add("recognized environment variable " + variable
                        + ", but unused: shadowed by corresponding flag --" + flag.name());
            } else {
                take(flag, value)
                        .ifPresentOrElse(
                                reason -> faults.add("invalid value \"" + value + "\" for " + variable + ": " + reason),
                                () -> notices.add("recognized and used environment variable " + variable + "="
                                        + (flag.kind() instanceof Kind.Secret ? "***" : value)));
            }
        });
    }

    private void readFiles() {
        V04File file = V04File.read(text("config"), table);
        faults.addAll(file.faults());
        warnings.addAll(file.warnings());
        file.values().forEach((flag, value) -> {
            if (!given.containsKey(flag)) {
                take(flag, value)
                        .ifPresent(reason -> faults.add("invalid value \"" + value + "\" for " + flag.name()
                                + " in the configuration file: " + reason));
            }
        });
    }

    private Optional<String> take(Flag flag, String value) {
        Optional<String> fault = flag.fault(value);
        if (fault.isEmpty()) {
            given.put(flag, value);
            if (flag.kind() instanceof Kind.Bygone) {
                warnings.add("flag \"-" + flag.name() + "\" is no longer supported - ignoring.");
            }
        }
        return fault;
    }

    private void warnOfFlagsWithoutEffect() {
        List<String> idle = given.keySet().stream()
                .filter(flag -> flag.use() == Flag.Use.WITHOUT_EFFECT && !(flag.kind() instanceof Kind.Bygone))
                .map(flag -> "--" + flag.name())
                .toList();
        if (!idle.isEmpty()) {
            warnings.add("these flags have no effect: " + String.join(", ", idle));
        }
    }
}

package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.common.etcd.BackupFlags;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.FlagTable;
import io.muster.common.etcd.V04Flags;
import io.muster.common.flags.Booleans;
import io.muster.common.flags.FlagScanner;
import java.math.BigInteger;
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

/// The values of flags from the command line, the environment and files. Each value is checked
/// alone, not yet against the others.
///
/// Messages are those of Go's flag package, which etcd's users know. The first operand ends the flags.
final class FlagValues {
    private static final String PREFIX = "ETCD_";

    private static final String FILE = "config-file";
    private static final String FILE_VARIABLE = "ETCD_CONFIG_FILE";

    private final FlagTable table;
    private final Map<String, String> allVariables;
    private Dialect dialect;
    private @Nullable FlagValues withoutFileVariable;
    private final Map<Flag, String> given = new LinkedHashMap<>();
    private final List<String> usageFaults = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean helpAsked;

    /// Reads all sources. The command line wins over variables, and variables win over files. Empty variables
    /// count as absent. As in etcd, `--config-file` replaces all other sources of etcd's flags.
    FlagValues(List<String> args, Map<String, String> environment) {
        allVariables = environment;
        dialect = dialect(args, environment);
        table = dialect == Dialect.V0_4 ? V04Flags.TABLE : EtcdFlags.TABLE;
        readArguments(new FlagScanner(args));
        Map<String, String> variables = new TreeMap<>(environment);
        String variable = Objects.requireNonNullElse(variables.remove(FILE_VARIABLE), "");
        if (!isGiven(FILE) && !variable.isEmpty()) {
            withoutFileVariable = new FlagValues(args, variables);
            given.put(flag(FILE), variable);
        }
        if (isGiven(FILE) && !isOn("version")) {
            readConfigFile(variables);
        } else {
            readEnvironment(variables);
        }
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

    /// A variable that belongs to no flag.
    String variable(String name, String otherwise) {
        return allVariables.getOrDefault(name, otherwise);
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

    /// Whether the flag has a value that is not empty.
    boolean isGiven(String name) {
        return !given.getOrDefault(flag(name), "").isEmpty();
    }

    /// Whether the flag has any value, even an empty one.
    boolean isPresent(String name) {
        return given.containsKey(flag(name));
    }

    /// The values that apply without `ETCD_CONFIG_FILE`; empty unless that variable selects the file.
    Optional<FlagValues> withoutFileVariable() {
        return Optional.ofNullable(withoutFileVariable);
    }

    /// The given value, otherwise the default.
    String text(String name) {
        Flag flag = flag(name);
        if (!(flag.kind() instanceof Kind.Urls) || isGiven(name)) {
            return given.getOrDefault(flag, flag.preset());
        }
        // The second URL has a port of etcd 0.4. Earlier releases opened it with --compat 3.4 and 3.5 too.
        String urls = dialect.isAtLeast(Dialect.V3_6) ? flag.preset().replaceFirst(",.*", "") : flag.preset();
        return requiresTls() ? urls.replace("http://", "https://") : urls;
    }

    /// The value of `--join`. New machines need `auto` to join the one that has restored their cluster.
    String join() {
        boolean restores = BackupFlags.duration(text(BackupFlags.RESTORE_AFTER)).isPositive()
                && (isGiven("discovery") || isGiven(TokenFlags.TOKEN))
                && text("proxy").equals("off");
        return restores && !isGiven("join") ? "auto" : text("join");
    }

    /// Whether a cluster secret makes `https` the default scheme.
    boolean requiresTls() {
        return isGiven(SecretConfig.FILE) && !isOn(SecretConfig.TRANSITION);
    }

    boolean isOn(String name) {
        return Booleans.parse(text(name)).orElse(false);
    }

    int count(String name) {
        return countUpTo(name, Integer.MAX_VALUE);
    }

    /// The value of a count. A larger one is reduced with a warning, because etcd accepts 64 bits.
    int countUpTo(String name, int max) {
        BigInteger count = new BigInteger(text(name));
        if (count.compareTo(BigInteger.valueOf(max)) <= 0) {
            return count.intValue();
        }
        warnings.add("--" + name + "=" + count + " is reduced to the maximum of " + max);
        return max;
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
            // Container images set ETCD_VERSION to the version that they contain.
            if (variable.equals(PREFIX + "CLUSTER_SECRET")) {
                faults.add(variable + " is not supported; save the secret in a file, and name that in " + variable
                        + "_FILE");
            } else if (flag == null || (flag.name().equals("version") && value.matches("latest|v?[0-9]+\\..*"))) {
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
                                        + (flag.kind() instanceof Kind.Secret
                                                ? "***"
                                                : ClusterSecret.redact(value).replaceFirst("//[^/@]*@", "//***@"))));
            }
        });
    }

    private void readConfigFile(Map<String, String> variables) {
        String path = text(FILE);
        List<String> unused = new ArrayList<>();
        for (Flag flag : List.copyOf(given.keySet())) {
            if (isReplacedByFile(flag)) {
                given.remove(flag);
                unused.add("--" + flag.name());
            }
        }
        table.byVariable().forEach((variable, flag) -> {
            if (isReplacedByFile(flag) && !variables.getOrDefault(variable, "").isEmpty()) {
                variables.remove(variable);
                unused.add(variable);
            }
        });
        readEnvironment(variables);
        notices.add("loaded server configuration from " + path);
        if (!unused.isEmpty()) {
            unused.sort(null);
            warnings.add("as in etcd, the configuration file " + path + " replaces these settings, which are ignored: "
                    + String.join(", ", unused) + "; move them into the file"
                    + (withoutFileVariable == null ? "" : ", or unset " + FILE_VARIABLE));
        }
        ConfigFile file = ConfigFile.read(path, table);
        faults.addAll(file.faults());
        warnings.addAll(file.warnings());
        file.values().forEach((flag, value) -> {
            if (!given.containsKey(flag)) {
                take(flag, value).ifPresent(faults::add);
            }
        });
        Dialect named = Dialect.of(text("compat"));
        if (named == Dialect.V0_4 && dialect != named) {
            faults.add(path + ": compat 0.4 changes the meaning of other keys; pass it as --compat=0.4");
        } else {
            dialect = named;
        }
    }

    private static boolean isReplacedByFile(Flag flag) {
        return !flag.name().equals(FILE) && !EtcdFlags.MUSTER_ONLY.contains(flag.name());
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

    private Optional<String> take(Flag flag, String written) {
        String value = flag.decimal(written);
        Optional<String> fault = flag.fault(value);
        if (fault.isEmpty()) {
            // As in etcd, repeated gates accumulate.
            boolean adds = flag.kind() instanceof Kind.FeatureGates && given.containsKey(flag);
            given.put(flag, adds ? given.get(flag) + "," + value : value);
            if (flag.kind() instanceof Kind.Bygone) {
                warnings.add("flag \"-" + flag.name() + "\" is no longer supported - ignoring.");
            }
        }
        return fault;
    }

    private void warnOfFlagsWithoutEffect() {
        List<String> idle = given.keySet().stream()
                .filter(flag -> flag.use() == Flag.Use.WITHOUT_EFFECT && !(flag.kind() instanceof Kind.Bygone))
                .filter(flag -> !(flag.kind() instanceof Kind.FeatureGates
                        && text(flag.name()).contains(Kind.FeatureGates.INITIAL_CHECK)))
                .map(flag -> "--" + flag.name())
                .toList();
        if (!idle.isEmpty()) {
            warnings.add("these flags have no effect: " + String.join(", ", idle));
        }
    }
}

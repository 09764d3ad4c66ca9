package io.muster.bench;

import io.muster.common.flags.Booleans;
import io.muster.common.flags.FlagScanner;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The command line options of a benchmark, written as `--name=value` or `--name value`.
public final class BenchOptions {
    /// The option for the directory of all data.
    public static final String DIRECTORY = "--dir=FOLDER";

    private final Map<String, String> values = new HashMap<>();
    private final String usage;

    /// Parses a command line.
    ///
    /// @param known the known options, each with a word for its value, such as `--rounds=N`; a switch has none
    /// @throws IllegalArgumentException naming the wrong argument
    public BenchOptions(String[] args, String... known) {
        usage = "; valid options: " + String.join(" ", known);
        FlagScanner scanner = new FlagScanner(List.of(args));
        while (scanner.next()) {
            String name = scanner.flag();
            boolean isSwitch = List.of(known).contains(name);
            if (!isSwitch && List.of(known).stream().noneMatch(option -> option.startsWith(name + "="))) {
                throw new IllegalArgumentException("unknown option " + scanner.argument() + usage);
            }
            String value = scanner.value(isSwitch);
            if (value == null) {
                throw new IllegalArgumentException("no value for " + name + usage);
            } else if (isSwitch && Booleans.parse(value).isEmpty()) {
                throw new IllegalArgumentException(name + " takes true or false, not '" + value + "'" + usage);
            }
            values.put(name, value);
        }
    }

    /// Whether a switch is on.
    public boolean isSet(String name) {
        return text(name).flatMap(Booleans::parse).orElse(false);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /// The comma-separated words of an option.
    public List<String> list(String name, List<String> otherwise) {
        return text(name).map(value -> List.of(value.split(",", -1))).orElse(otherwise);
    }

    /// A number that is not negative.
    public int number(String name, int otherwise) {
        return (int) number(name, otherwise, 0, Integer.MAX_VALUE);
    }

    /// A number within limits.
    ///
    /// @throws IllegalArgumentException naming the option and its value
    public long number(String name, long otherwise, long least, long most) {
        Optional<String> value = text(name);
        if (value.isEmpty()) {
            return otherwise;
        }
        try {
            long number = Long.parseLong(value.get());
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                name + " takes a number from " + least + " to " + most + ", not " + value.get() + usage);
    }

    /// The directory for all data; without the option it is on the disk of the sources.
    public Path directory() {
        return Path.of(text("--dir").orElse("tests/target/data")).toAbsolutePath();
    }
}

package io.muster.fleetd;

import io.muster.keyspace.server.process.GoFlag;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// What the command line of `fleetd` asks for. Flags follow the rules of Go.
sealed interface DaemonCommand {
    String USAGE = """
            usage: fleetd [--config FILE] [--version]
              --config FILE  the configuration file (default /etc/fleet/fleet.conf); FLEET_* variables override it
              --version      print the version
              --help, -h     print this help""";

    /// Print a text and exit with 0.
    record Print(String text) implements DaemonCommand {}

    /// Run the daemon.
    ///
    /// @param config empty for the default file
    record Run(Optional<Path> config) implements DaemonCommand {}

    /// Parses the whole command line.
    ///
    /// @throws IllegalArgumentException with the invalid argument and the usage
    static DaemonCommand parse(List<String> arguments) {
        if (arguments.stream().anyMatch(GoFlag::isHelp)) {
            return new Print(USAGE);
        }
        boolean version = false;
        Optional<Path> config = Optional.empty();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.equals("version")) {
                version = true;
            } else if (!argument.startsWith("-")) {
                throw invalid("unexpected argument '" + argument + "'");
            } else {
                GoFlag flag = GoFlag.of(argument);
                switch (flag.name()) {
                    case "version" -> version = isOn(flag);
                    case "config" -> config = Optional.of(file(flag, rest));
                    default -> throw invalid("unknown option " + argument);
                }
            }
        }
        return version ? new Print("fleetd version v1.0.0") : new Run(config);
    }

    private static boolean isOn(GoFlag flag) {
        String value = flag.value();
        return value == null
                || GoFlag.truth(value)
                        .orElseThrow(() -> invalid("--" + flag.name() + " must be true or false, not '" + value + "'"));
    }

    private static Path file(GoFlag flag, Iterator<String> rest) {
        String value = flag.value() == null && rest.hasNext() ? rest.next() : flag.value();
        if (value == null || value.isEmpty()) {
            throw invalid("--" + flag.name() + " needs a file");
        }
        return Path.of(value);
    }

    private static IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(reason + "\n" + USAGE);
    }
}

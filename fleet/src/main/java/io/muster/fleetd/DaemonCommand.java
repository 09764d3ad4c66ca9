package io.muster.fleetd;

import io.muster.flags.Booleans;
import io.muster.flags.FlagScanner;
import java.nio.file.Path;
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
        if (arguments.stream().anyMatch(FlagScanner::isHelp)) {
            return new Print(USAGE);
        }
        boolean version = false;
        Optional<Path> config = Optional.empty();
        FlagScanner scanner = new FlagScanner(arguments);
        while (scanner.next()) {
            String argument = scanner.argument();
            if (argument.equals("version") || scanner.name().equals("version")) {
                String value = scanner.value(true);
                version = Optional.ofNullable(value)
                        .flatMap(Booleans::parse)
                        .orElseThrow(() -> invalid("--version must be true or false, not '" + value + "'"));
            } else if (scanner.name().equals("config")) {
                String file = scanner.value(false);
                if (file == null || file.isEmpty()) {
                    throw invalid("--config needs a file");
                }
                config = Optional.of(Path.of(file));
            } else if (argument.startsWith("-")) {
                throw invalid("unknown option " + argument);
            } else {
                throw invalid("unexpected argument '" + argument + "'");
            }
        }
        return version ? new Print("fleetd version v1.0.0") : new Run(config);
    }

    private static IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(reason + "\n" + USAGE);
    }
}

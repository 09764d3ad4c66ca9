package io.muster.fleetd;

import io.muster.common.flags.Booleans;
import io.muster.common.flags.FlagScanner;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the command line of `fleetd` asks for. Flags follow the rules of Go.
sealed interface DaemonCommand {
    String USAGE = """
            usage: fleetd [--config FILE] [--version]
              --config FILE  configuration file (default /etc/fleet/fleet.conf)
              --version      print the version
              --help, -h     show this help

            Settings and defaults (name=value in the configuration file; FLEET_<NAME> takes precedence):
              etcd_servers=http://127.0.0.1:2379,http://127.0.0.1:4001  comma-separated etcd client URLs
              etcd_username=                etcd username
              etcd_password=                etcd password
              etcd_cafile=                  CA bundle that verifies etcd's certificate
              etcd_certfile=                TLS client certificate for etcd
              etcd_keyfile=                 private key for etcd_certfile
              etcd_key_prefix=/_coreos.com/fleet/  prefix of fleet's keys in etcd
              etcd_request_timeout=1.0      etcd request timeout in seconds
              public_ip=                    IP address to advertise (default that of the default route)
              metadata=                     comma-separated key=value labels for scheduling
              agent_ttl=30s                 TTL of this machine's heartbeat; its units are rescheduled on expiry
              engine_reconcile_interval=2.0  seconds between scheduler reconciliations
              disable_engine=false          never run the scheduler on this machine
              disable_watches=false         poll etcd instead of watching it
              fence=false                   stop non-global units before agent_ttl expires if etcd is unreachable
              disable_remote_journal=false  do not send status and journal output through etcd
              units_directory=/run/fleet/units/  directory for unit files
              systemd_user=false            use the systemd user instance
              token_limit=100               maximum entries per page of an API response
              api_token_file=               file with the bearer token that TCP clients must send
              api_certfile=                 TLS server certificate for the API over TCP
              api_keyfile=                  private key for api_certfile
              api_cafile=                   CA bundle that verifies client certificates over TCP
              api_open=false                allow unauthenticated API access over TCP
              api_client_timeout=30         seconds after which a slow API client is disconnected; read at startup
              verbosity=0                   any other value enables debug logging""";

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

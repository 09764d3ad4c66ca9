package io.muster.fleetctl;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One command at work: its options, the cluster and the terminal.
record Session(
        OptionValues line,
        Fleet fleet,
        SecureShell shell,
        Programs programs,
        InputStream in,
        PrintStream out,
        PrintStream err,
        Path machineId,
        WaitClock clock) {
    static Session open(
            OptionValues line,
            Programs programs,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Path machineId,
            WaitClock clock)
            throws CommandFailure {
        SecureShell shell = new SecureShell(line, programs);
        return new Session(line, fleet(line, shell, err), shell, programs, in, out, err, machineId, clock);
    }

    /// Whether this is the machine that runs the command. Behind a tunnel it is none of the cluster's.
    boolean isHere(String id) {
        try {
            return !shell.hasTunnel() && Files.readString(machineId).strip().equals(id);
        } catch (IOException _) {
            // a workstation need not have an id
            return false;
        }
    }

    private static Fleet fleet(OptionValues line, SecureShell shell, PrintStream err) throws CommandFailure {
        String driver = line.get(Options.DRIVER);
        boolean keyspace = driver.equalsIgnoreCase("etcd");
        if (!keyspace && !driver.equalsIgnoreCase("api")) {
            throw new CommandFailure("Unable to initialize client: --driver=" + driver + " is none: use API or etcd");
        }
        String endpoints = line.get(Options.ENDPOINT);
        boolean named = !endpoints.equals(Options.ENDPOINT.defaultValue());
        if (keyspace && !named) {
            endpoints = shell.hasTunnel()
                    ? FleetKeyspace.ENDPOINTS
                    : line.localServer().defaultUrls(FleetKeyspace.ENDPOINTS);
        }
        double seconds = line.decimal(Options.REQUEST_TIMEOUT);
        // In fleet, 0 disables the timeout.
        Duration timeout =
                seconds == 0 ? Duration.ofDays(1) : Duration.ofMillis(Math.max(1, Math.round(seconds * 1000)));
        List<Server> servers = new ArrayList<>();
        for (String url : endpoints.split(",", -1)) {
            servers.add(new Server(
                    new Dialer(line, shell, url.strip(), named), timeout, line.isSet(Options.DEBUG) ? err : null));
            if (!keyspace) {
                // Scripts name several, and rely on the first.
                return new FleetApi(servers.getFirst(), token(line.get(Options.API_TOKEN_FILE)));
            }
        }
        return new FleetKeyspace(servers, line.get(Options.ETCD_KEY_PREFIX));
    }

    private static String token(String file) throws CommandFailure {
        if (file.isEmpty()) {
            return "";
        }
        try {
            String token = Files.readString(Path.of(file)).strip();
            if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
                throw new CommandFailure("Unable to initialize client: " + file + " holds no token, which is one word");
            }
            return token;
        } catch (IOException e) {
            throw new CommandFailure("Unable to initialize client: " + Reason.of(Path.of(file), e));
        }
    }
}

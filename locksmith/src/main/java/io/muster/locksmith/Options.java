package io.muster.locksmith;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.MachineServer;
import io.muster.client.TlsOptions;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Booleans;
import io.muster.common.flags.Flag;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The options of both programs. Where none is given, the variable of its name counts.
///
/// @param prefix of the variables, such as `LOCKSMITHCTL_`
record Options(Arguments line, Map<String, String> environment, String prefix) {
    static final Flag VERSION = Flag.toggle("version", "print the version");
    static final Flag HELP = Flag.toggle("help", "show this help").withLetter("h");

    private static final Flag DEBUG = Flag.toggle("debug", "log each request to stderr");
    private static final Flag ENDPOINT = Flag.list("endpoint", "etcd client URL; may be repeated")
            .withDefault("http://127.0.0.1:2379,http://127.0.0.1:4001");
    private static final Flag GROUP = Flag.text("group", "lock group; each group has its own reboot lock");
    private static final Flag CA_FILE = Flag.text("etcd-cafile", "PEM CA bundle that verifies etcd's certificate");
    private static final Flag CERT_FILE = Flag.text("etcd-certfile", "PEM client certificate");
    private static final Flag KEY_FILE = Flag.text("etcd-keyfile", "PEM private key for --etcd-certfile");
    private static final Flag USERNAME = Flag.text("etcd-username", "etcd username");
    private static final Flag PASSWORD = Flag.text("etcd-password", "etcd password");

    static final List<Flag> ALL =
            List.of(ENDPOINT, GROUP, CA_FILE, CERT_FILE, KEY_FILE, USERNAME, PASSWORD, DEBUG, VERSION, HELP);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(10);

    /// The options, after checking the boolean variable.
    static Options read(Arguments line, Map<String, String> environment, String prefix) throws CommandFailure {
        var options = new Options(line, environment, prefix);
        String debug = options.text(DEBUG);
        if (!debug.isEmpty() && Booleans.parseLenient(debug).isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, prefix + "DEBUG needs true or false, not '" + debug + "'");
        }
        return options;
    }

    String group() {
        return text(GROUP);
    }

    /// The lock of the group, at the members that the options name, or else at this machine's server.
    ClusterLock lock(PrintStream errors) throws CommandFailure {
        MachineServer local = MachineServer.of(environment);
        boolean named = line.isGiven(ENDPOINT) || environment.containsKey(prefix + "ENDPOINT");
        return new ClusterLock(cluster(local, named, errors), named ? () -> "" : local::url, group());
    }

    private Cluster cluster(MachineServer local, boolean named, PrintStream errors) throws CommandFailure {
        try {
            TlsOptions tls = new TlsOptions(text(CERT_FILE), text(KEY_FILE), text(CA_FILE)).orLocal(local, named);
            String urls = named ? text(ENDPOINT) : local.defaultUrls(text(ENDPOINT));
            List<Endpoint> endpoints = Arrays.stream(urls.split(",", -1))
                    .map(String::strip)
                    .map(Endpoint::parse)
                    .toList();

            return new Cluster(
                    endpoints,
                    TIMEOUT,
                    tls,
                    TOTAL_TIMEOUT,
                    text(USERNAME).isEmpty() ? null : new Credentials(text(USERNAME), text(PASSWORD)),
                    Booleans.parseLenient(text(DEBUG)).orElse(false)
                            ? (request, endpoint) -> errors.println("DEBUG " + request.asCurl(endpoint))
                            : Cluster.Trace.NONE);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
        }
    }

    private String text(Flag flag) {
        String variable = prefix + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
        return line.isGiven(flag) ? line.text(flag) : environment.getOrDefault(variable, line.text(flag));
    }
}

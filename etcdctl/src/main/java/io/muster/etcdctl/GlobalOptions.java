package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.MachineServer;
import io.muster.client.SecretFileFlag;
import io.muster.client.TlsOptions;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The options before the command, completed from `ETCDCTL_*` variables. An option wins over its variable.
///
/// @param endpoints never empty
/// @param urls the endpoints as the user wrote them, or the usual ones
/// @param isNamed whether the user named the endpoints
/// @param domain the one whose SRV records replace `urls`; empty for none
/// @param urlWarning the error of 2.3.8 for a misspelt URL, for the case that no member answers
/// @param sync whether to ask the endpoints for all members first
/// @param debug whether to print requests as curl commands
/// @param output the name of the output format, known or not
/// @param timeout for one member to accept a connection, and again to begin its answer
/// @param totalTimeout for one request to all members together
record GlobalOptions(
        List<Endpoint> endpoints,
        String urls,
        boolean isNamed,
        String domain,
        Optional<String> urlWarning,
        boolean sync,
        boolean debug,
        String output,
        Duration timeout,
        Duration totalTimeout,
        @Nullable Credentials credentials,
        TlsOptions tls) {
    private static final String USUAL_URLS = "http://127.0.0.1:2379,http://127.0.0.1:4001";

    // The first mutual handshake of a process can take over a second on a busy machine.
    private static final Duration SECURED_TIMEOUT = Duration.ofSeconds(3);

    static final Flag HELP = Flag.toggle("help", "show help").withLetter("h");
    static final Flag VERSION = Flag.toggle("version", "print the version").withLetter("v");
    private static final Flag DEBUG = Flag.toggle("debug", "print each request as a curl command");
    private static final Flag NO_SYNC =
            Flag.toggle("no-sync", "use only the given endpoints; do not fetch the member list");
    private static final Flag OUTPUT = Flag.text("output", "output format: simple, extended or json")
            .withLetter("o")
            .withDefault("simple");
    static final Flag DISCOVERY_SRV = Flag.text("discovery-srv", "domain to query for endpoint SRV records")
            .withLetter("D");
    private static final Flag PEERS =
            Flag.text("peers", "deprecated: use --endpoints").withLetter("C");
    private static final Flag ENDPOINT = Flag.text("endpoint", "deprecated: use --endpoints");
    private static final Flag ENDPOINTS =
            Flag.text("endpoints", "comma-separated client URLs (default http://127.0.0.1:2379,http://127.0.0.1:4001)");
    private static final Flag CERT_FILE = Flag.text("cert-file", "PEM client certificate for TLS");
    private static final Flag KEY_FILE = Flag.text("key-file", "PEM client key; may be the certificate file");
    private static final Flag CA_FILE = Flag.text("ca-file", "PEM CA bundle that verifies server certificates");
    private static final Flag USERNAME = Flag.text("username", "user[:password]; prompts for the password if omitted")
            .withLetter("u");
    private static final Flag TIMEOUT =
            Flag.duration("timeout", "1s", "connect timeout and response header timeout per endpoint; 0 for none");
    private static final Flag TOTAL_TIMEOUT =
            Flag.duration("total-timeout", "5s", "total timeout of a request across all endpoints");

    static final List<Flag> FLAGS = List.of(
            DEBUG,
            NO_SYNC,
            OUTPUT,
            DISCOVERY_SRV,
            PEERS,
            ENDPOINT,
            ENDPOINTS,
            CERT_FILE,
            KEY_FILE,
            CA_FILE,
            SecretFileFlag.FLAG,
            USERNAME,
            TIMEOUT,
            TOTAL_TIMEOUT,
            HELP,
            VERSION);

    /// The options that may also stand after the command.
    static final List<Flag> ANYWHERE = FLAGS.stream()
            .filter(flag -> flag.kind() != Flag.Kind.SWITCH || flag.name().equals(NO_SYNC.name()))
            .toList();

    /// The options and variables that mean the same in v3.
    static final List<Flag> ALSO_IN_V3 = List.of(DEBUG, DISCOVERY_SRV, ENDPOINTS, SecretFileFlag.FLAG);

    private static final List<Flag> WITH_V2_VARIABLE = List.of(ENDPOINT, PEERS, CERT_FILE, KEY_FILE, CA_FILE, USERNAME);

    GlobalOptions {
        endpoints = List.copyOf(endpoints);
    }

    /// Whether the endpoints are the default ones of a machine without a secret.
    boolean hasUsualUrls() {
        return urls.equals(USUAL_URLS);
    }

    static GlobalOptions read(Arguments line, Map<String, String> env, Terminal terminal) throws CommandFailure {
        try {
            String domain = optionOrVariable(line, DISCOVERY_SRV, env);
            TlsOptions tls = new TlsOptions(
                    optionOrVariable(line, CERT_FILE, env),
                    optionOrVariable(line, KEY_FILE, env),
                    optionOrVariable(line, CA_FILE, env),
                    true,
                    SecretFileFlag.read(line, optionOrVariable(line, SecretFileFlag.FLAG, env)));
            String given = urls(line, env);
            MachineServer local = MachineServer.of(env);
            String urls = given.isEmpty() ? local.defaultUrls(USUAL_URLS, tls) : given;
            boolean named = !domain.isEmpty() || !(given.isEmpty() || given.equals(USUAL_URLS));
            return new GlobalOptions(
                    domain.isEmpty() ? endpoints(urls, tls) : SrvEndpoints.of(domain),
                    urls,
                    named,
                    domain,
                    tls.allowsPlain() ? Endpoint.urlWarning(urls) : Optional.empty(),
                    !line.isSet(NO_SYNC),
                    line.isSet(DEBUG),
                    line.text(OUTPUT),
                    !line.isGiven(TIMEOUT) && (local.isSecured() || !tls.allowsPlain())
                            ? SECURED_TIMEOUT
                            : line.duration(line.duration(TIMEOUT).isZero() ? TOTAL_TIMEOUT : TIMEOUT),
                    line.duration(TOTAL_TIMEOUT),
                    credentials(optionOrVariable(line, USERNAME, env), terminal),
                    local.isSecured() ? tls.orLocal(local, named) : tls);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
        }
    }

    private static String urls(Arguments line, Map<String, String> env) {
        for (Flag flag : List.of(ENDPOINTS, ENDPOINT, PEERS)) {
            String given = optionOrVariable(line, flag, env);
            if (!given.isEmpty()) {
                return given;
            }
        }
        return "";
    }

    /// The variables that give a v3 command the meaning of these v2 options and variables.
    static Map<String, String> asV3Variables(Arguments line, Map<String, String> env) {
        Map<String, String> variables = new HashMap<>(env);
        variables.put("ETCDCTL_ENDPOINTS", urls(line, env));
        Map.of(
                        "CERT",
                        CERT_FILE,
                        "KEY",
                        KEY_FILE,
                        "CACERT",
                        CA_FILE,
                        "USER",
                        USERNAME,
                        "DISCOVERY_SRV",
                        DISCOVERY_SRV,
                        "DEBUG",
                        DEBUG,
                        "WRITE_OUT",
                        OUTPUT,
                        "DIAL_TIMEOUT",
                        TIMEOUT,
                        "COMMAND_TIMEOUT",
                        TOTAL_TIMEOUT)
                .forEach((name, flag) -> {
                    if (line.isGiven(flag)) {
                        variables.put("ETCDCTL_" + name, line.text(flag));
                    } else if (WITH_V2_VARIABLE.contains(flag)) {
                        variables.putIfAbsent("ETCDCTL_" + name, optionOrVariable(line, flag, env));
                    }
                });
        return variables;
    }

    private static List<Endpoint> endpoints(String urls, TlsOptions tls) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String url : urls.split(",", -1)) {
            boolean bare = !url.contains("://") && !Endpoint.isSocket(url);
            Endpoint endpoint = Endpoint.parseAnyForm(bare && !tls.allowsPlain() ? "https://" + url : url);
            if (!tls.objection(endpoint).isEmpty()) {
                throw new IllegalArgumentException(tls.objection(endpoint));
            }
            endpoints.add(endpoint);
        }
        return endpoints;
    }

    private static String optionOrVariable(Arguments line, Flag flag, Map<String, String> env) {
        String given = line.text(flag);
        return given.isEmpty() ? env.getOrDefault(variable(flag), "") : given;
    }

    private static String variable(Flag flag) {
        return "ETCDCTL_" + flag.name().replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The `ETCDCTL_*` variables that are set and unknown to v2; none if one is set that only v2 has.
    static List<String> otherVariables(Map<String, String> env) {
        List<String> names = new ArrayList<>();
        for (Map.Entry<String, String> entry : env.entrySet()) {
            if (entry.getKey().startsWith("ETCDCTL_") && !entry.getValue().isEmpty()) {
                names.add(entry.getKey());
            }
        }
        for (Flag flag : ALSO_IN_V3) {
            names.remove(variable(flag));
        }
        return hasV2Variable(env) ? List.of() : names;
    }

    /// Whether a variable is set that only v2 has.
    static boolean hasV2Variable(Map<String, String> env) {
        for (Flag flag : WITH_V2_VARIABLE) {
            if (!env.getOrDefault(variable(flag), "").isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /// The credentials in `user:password`. Without a password, the terminal asks for it.
    static @Nullable Credentials credentials(String pair, Terminal terminal) throws CommandFailure {
        if (pair.isEmpty()) {
            return null;
        }
        int colon = pair.indexOf(':');
        return colon < 0
                ? new Credentials(pair, askPassword(pair, terminal))
                : new Credentials(pair.substring(0, colon), pair.substring(colon + 1));
    }

    private static String askPassword(String user, Terminal terminal) throws CommandFailure {
        String password = terminal.secret("Password: ");
        if (password.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "no password for '" + user + "': give --username " + user
                            + ":password, or the password on standard input");
        }
        return password;
    }
}

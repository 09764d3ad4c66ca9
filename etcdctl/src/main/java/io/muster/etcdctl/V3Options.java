package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.Credentials;
import io.muster.etcdctl.cluster.Endpoint;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.TlsOptions;
import io.muster.etcdctl.line.Arguments;
import io.muster.etcdctl.line.Arguments.BadFlag;
import io.muster.etcdctl.line.Flag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The global options of etcdctl 3. Each has an `ETCDCTL_*` variable; the option wins.
final class V3Options {
    static final Flag WRITE_OUT = Flag.text("write-out", "output format: simple, json, table or fields")
            .withLetter("w")
            .withDefault("simple");
    static final Flag HEX = Flag.toggle("hex", "print IDs in the JSON member list as hexadecimal strings");
    private static final Flag ENDPOINTS = Flag.list("endpoints", "comma-separated client URLs; one for snapshot save")
            .withDefault("127.0.0.1:2379");
    private static final Flag DISCOVERY_SRV = Flag.text("discovery-srv", "domain to query for endpoint SRV records")
            .withLetter("d");
    private static final Flag SRV_NAME = Flag.text("discovery-srv-name", "suffix of the SRV service name");
    private static final Flag INSECURE_DISCOVERY = Flag.toggle(
                    "insecure-discovery", "if false, SRV records without TLS are skipped")
            .withDefault("true");
    private static final Flag USER = Flag.text("user", "user[:password]; prompts for the password if omitted");
    private static final Flag PASSWORD = Flag.text("password", "password; --user is then only the name");
    private static final Flag CERT = Flag.text("cert", "PEM client certificate for TLS");
    private static final Flag KEY = Flag.text("key", "PEM client key; may be the certificate file");
    private static final Flag CA_CERT = Flag.text("cacert", "PEM CA bundle that verifies server certificates");
    private static final Flag INSECURE = Flag.toggle(
                    "insecure-transport", "if false, endpoints without a scheme use TLS")
            .withDefault("true");
    private static final Flag SKIP_VERIFY =
            Flag.toggle("insecure-skip-tls-verify", "accepted with a warning; certificates are always verified");
    private static final Flag DIAL_TIMEOUT = Flag.duration("dial-timeout", "2s", "connection timeout");
    private static final Flag COMMAND_TIMEOUT = Flag.duration("command-timeout", "5s", "request timeout");
    private static final Flag DEBUG = Flag.toggle("debug", "print each request as a curl command");

    static final List<Flag> FLAGS = List.of(
            ENDPOINTS,
            DISCOVERY_SRV,
            SRV_NAME,
            INSECURE_DISCOVERY,
            WRITE_OUT,
            HEX,
            USER,
            PASSWORD,
            CERT,
            KEY,
            CA_CERT,
            INSECURE,
            SKIP_VERIFY,
            DIAL_TIMEOUT,
            COMMAND_TIMEOUT,
            Flag.duration("keepalive-time", "2s", "ignored; accepted for compatibility"),
            Flag.duration("keepalive-timeout", "6s", "ignored; accepted for compatibility"),
            DEBUG);

    private final Arguments line;
    private final Terminal terminal;
    private final TlsOptions tls;
    private final @Nullable Credentials credentials;

    /// @param line completed by [#variables]
    V3Options(Arguments line, Terminal terminal) throws CommandFailure {
        this.line = line;
        this.terminal = terminal;
        if (line.text(CERT).isEmpty() != line.text(KEY).isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_USAGE, "Error: --cert and --key go together: give both or none");
        }
        if (line.isSet(SKIP_VERIFY)) {
            terminal.printError("warning: --insecure-skip-tls-verify is not supported; name the CA with --cacert");
        }
        this.tls = new TlsOptions(line.text(CERT), line.text(KEY), line.text(CA_CERT));
        this.credentials = line.text(PASSWORD).isEmpty() || line.text(USER).isEmpty()
                ? GlobalOptions.credentials(line.text(USER), terminal)
                : new Credentials(line.text(USER), line.text(PASSWORD));
    }

    static String variable(Flag flag) {
        return "ETCDCTL_" + flag.name().replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The options that the environment sets.
    static Arguments variables(Map<String, String> env) throws BadFlag {
        List<String> words = new ArrayList<>();
        for (Flag flag : FLAGS) {
            String value = env.getOrDefault(variable(flag), "");
            if (!value.isEmpty()) {
                words.add("--" + flag.name() + "=" + value);
            }
        }
        return Arguments.everywhere(FLAGS, words);
    }

    /// The endpoints as the user wrote them.
    List<String> endpoints() throws CommandFailure {
        String domain = line.text(DISCOVERY_SRV);
        return domain.isEmpty()
                ? List.of(line.text(ENDPOINTS).split(",", -1))
                : SrvEndpoints.of(domain, line.text(SRV_NAME), line.isSet(INSECURE_DISCOVERY)).stream()
                        .map(Endpoint::url)
                        .toList();
    }

    Duration commandTimeout() {
        return line.duration(COMMAND_TIMEOUT);
    }

    Cluster cluster(List<String> urls) throws CommandFailure {
        boolean secure = !line.text(CERT).isEmpty() || !line.text(CA_CERT).isEmpty() || !line.isSet(INSECURE);
        List<Endpoint> endpoints = new ArrayList<>();
        try {
            for (String url : urls) {
                endpoints.add(Endpoint.parse(url.contains("://") ? url : (secure ? "https://" : "http://") + url));
            }
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.BAD_USAGE, "Error: " + e.getMessage());
        }
        // With several endpoints, one that hangs must leave time for the others.
        Duration total = commandTimeout().plus(line.duration(DIAL_TIMEOUT));
        return new Cluster(
                endpoints,
                urls.size() == 1 ? total : line.duration(DIAL_TIMEOUT),
                tls,
                total,
                credentials,
                line.isSet(DEBUG)
                        ? (request, endpoint) -> terminal.printError("cURL Command: " + request.asCurl(endpoint))
                        : Cluster.Trace.NONE);
    }
}

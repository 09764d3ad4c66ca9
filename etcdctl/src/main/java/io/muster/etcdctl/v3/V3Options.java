package io.muster.etcdctl.v3;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.MachineServer;
import io.muster.client.SecretFileFlag;
import io.muster.client.TlsContexts;
import io.muster.client.TlsOptions;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.tls.TlsFiles;
import io.muster.grpc.client.EtcdAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The global options of etcdctl 3, completed from their variables.
public final class V3Options {
    public static final Flag WRITE_OUT = Flag.text(
                    "write-out", "output format: simple, json, table, fields or protobuf")
            .withLetter("w")
            .withDefault("simple");
    static final Flag HEX =
            Flag.toggle("hex", "print keys and values, and IDs in the JSON member list, in hexadecimal");
    private static final Flag ENDPOINTS = Flag.list("endpoints", "comma-separated client URLs; one for snapshot save")
            .withDefault("127.0.0.1:2379");
    private static final Flag DISCOVERY_SRV = Flag.text("discovery-srv", "domain to query for endpoint SRV records")
            .withLetter("d");
    private static final Flag SRV_NAME = Flag.text("discovery-srv-name", "suffix of the SRV service name");
    private static final Flag INSECURE_DISCOVERY = Flag.toggle(
                    "insecure-discovery", "if false, SRV targets must use TLS and lie within the domain")
            .withDefault("true");
    private static final Flag USER = Flag.text("user", "user[:password]; prompts for the password if omitted");
    private static final Flag PASSWORD = Flag.text("password", "password; --user is then only the name");
    private static final Flag JWT = Flag.text("auth-jwt-token", "JWT to send instead of logging in with --user");
    private static final Flag MAX_REQUEST =
            Flag.number("max-request-bytes", "largest request to send; 0 leaves the limit to the member");
    private static final Flag MAX_RESPONSE =
            Flag.number("max-recv-bytes", "largest response to accept, except from streams; 0 for no limit");
    private static final Flag CERT = Flag.text("cert", "PEM client certificate for TLS");
    private static final Flag KEY = Flag.text("key", "PEM client key; may be the certificate file");
    private static final Flag CA_CERT = Flag.text("cacert", "PEM CA bundle that verifies server certificates");
    private static final Flag INSECURE = Flag.toggle(
                    "insecure-transport", "if false, endpoints without a scheme use TLS")
            .withDefault("true");
    private static final Flag SKIP_VERIFY =
            Flag.toggle("insecure-skip-tls-verify", "accept any server certificate; for tests only");
    private static final Flag DIAL_TIMEOUT = Flag.duration("dial-timeout", "2s", "connection timeout per endpoint");
    private static final Flag COMMAND_TIMEOUT = Flag.duration("command-timeout", "5s", "request timeout");
    private static final Flag KEEPALIVE_TIME =
            Flag.duration("keepalive-time", "2s", "keepalive interval; at least 10s is used");
    private static final Flag KEEPALIVE_TIMEOUT =
            Flag.duration("keepalive-timeout", "6s", "timeout for the response to a ping");
    private static final Flag DEBUG = Flag.toggle("debug", "print each request's type and endpoint");

    // Sums of timeouts must fit in nanoseconds, and a connection timeout in an int of milliseconds.
    public static final Duration LONGEST = Duration.ofDays(20);

    public static final List<Flag> FLAGS = List.of(
            ENDPOINTS,
            DISCOVERY_SRV,
            SRV_NAME,
            INSECURE_DISCOVERY,
            WRITE_OUT,
            HEX,
            USER,
            PASSWORD,
            JWT,
            CERT,
            KEY,
            CA_CERT,
            SecretFileFlag.FLAG,
            INSECURE,
            SKIP_VERIFY,
            DIAL_TIMEOUT,
            COMMAND_TIMEOUT,
            KEEPALIVE_TIME,
            KEEPALIVE_TIMEOUT,
            MAX_REQUEST,
            MAX_RESPONSE,
            DEBUG);

    private final Arguments line;
    private final Host host;
    private final TlsOptions tls;
    private final TlsContexts contexts;
    private final @Nullable Credentials credentials;
    private final List<String> endpoints = new ArrayList<>();

    V3Options(Arguments line, Host host) throws CommandFailure {
        this.line = line;
        this.host = host;
        // An unset shell variable must not turn TLS off.
        for (Flag file : List.of(CERT, KEY, CA_CERT)) {
            if (line.isGiven(file) && line.text(file).isEmpty()) {
                throw Invocation.usage(
                        "empty string is passed to --" + file.name() + " option; name a file, or omit the option");
            }
        }
        if (line.text(CERT).isEmpty() != line.text(KEY).isEmpty()) {
            throw Invocation.usage("--cert and --key go together: give both or none");
        }
        if (!line.text(JWT).isEmpty() && !line.text(USER).isEmpty()) {
            throw Invocation.usage("--auth-jwt-token and --user are mutually exclusive; omit one of them");
        }
        if (!line.text(JWT).matches("[ -~]*")) {
            throw Invocation.usage("--auth-jwt-token has a character that no token has; give the token alone");
        }
        for (Flag size : List.of(MAX_REQUEST, MAX_RESPONSE)) {
            if (line.number(size) < 0) {
                throw Invocation.usage("--" + size.name() + " " + line.text(size) + " is negative; use 0 for no limit");
            }
        }
        MachineServer local = MachineServer.of(host.variable(MachineServer.VARIABLE));
        try {
            this.tls = new TlsOptions(
                            line.text(CERT),
                            line.text(KEY),
                            line.text(CA_CERT),
                            !line.isSet(SKIP_VERIFY),
                            SecretFileFlag.read(line, line.text(SecretFileFlag.FLAG)))
                    .orLocal(
                            local,
                            line.isGiven(ENDPOINTS) || !line.text(DISCOVERY_SRV).isEmpty());
        } catch (IllegalArgumentException e) {
            throw Invocation.usage(String.valueOf(e.getMessage()));
        }
        this.contexts = new TlsContexts(tls);
        this.credentials = readCredentials();
        String domain = line.text(DISCOVERY_SRV);
        if (domain.isEmpty()) {
            String urls = line.isGiven(ENDPOINTS) ? line.text(ENDPOINTS) : local.defaultUrls(line.text(ENDPOINTS), tls);
            for (String url : urls.split(",", -1)) {
                // A list that a script has built may end with a comma.
                if (!url.isBlank()) {
                    endpoints.add(url.strip());
                }
            }
            if (endpoints.isEmpty()) {
                throw Invocation.usage("--endpoints names no member; give a client URL");
            }
        } else {
            for (Endpoint found : host.discover(domain, line.text(SRV_NAME), line.isSet(INSECURE_DISCOVERY))) {
                endpoints.add(found.url());
            }
        }
    }

    /// The endpoints as the user wrote them.
    public List<String> endpoints() {
        return List.copyOf(endpoints);
    }

    public Duration commandTimeout() {
        return timeout(COMMAND_TIMEOUT);
    }

    /// Whether the user chose the command timeout.
    public boolean hasCommandTimeout() {
        return line.isGiven(COMMAND_TIMEOUT);
    }

    /// Whether the user chose the command timeout or the dial timeout.
    public boolean hasTimeout() {
        return hasCommandTimeout() || line.isGiven(DIAL_TIMEOUT);
    }

    /// An HTTP client with the same TLS settings and credentials.
    public Cluster cluster(List<String> urls) throws CommandFailure {
        return cluster(urls, credentials);
    }

    /// The same with other credentials.
    public Cluster cluster(List<String> urls, @Nullable Credentials user) throws CommandFailure {
        List<Endpoint> parsed = new ArrayList<>();
        for (String url : urls) {
            parsed.add(endpoint(url));
        }
        // With several endpoints, one that hangs must leave time for the others.
        Duration total = commandTimeout().plus(dialTimeout());
        return new Cluster(
                        parsed,
                        urls.size() == 1 ? total : dialTimeout(),
                        tls,
                        total,
                        user,
                        (request, endpoint) -> debug("cURL Command: " + request.asCurl(endpoint)))
                .withToken(token());
    }

    public Endpoint endpoint(String url) throws CommandFailure {
        boolean secure = !line.text(CERT).isEmpty()
                || !line.text(CA_CERT).isEmpty()
                || !line.isSet(INSECURE)
                || !tls.allowsPlain();
        try {
            Endpoint endpoint = Endpoint.parseAnyForm(
                    url.contains("://") || Endpoint.isSocket(url) ? url : (secure ? "https://" : "http://") + url);
            if (!tls.objection(endpoint).isEmpty()) {
                throw Invocation.usage(tls.objection(endpoint));
            }
            return endpoint;
        } catch (IllegalArgumentException e) {
            throw Invocation.usage(String.valueOf(e.getMessage()).replace("--username", "--user"));
        }
    }

    /// The options of a command that needs the cluster secret. Without the option, the machine's secret is used.
    static V3Options withSecret(Arguments line, Host host) throws CommandFailure {
        if (line.isGiven(SecretFileFlag.FLAG)) {
            return new V3Options(line, host);
        }
        if (!Files.isReadable(Path.of(SecretOption.MACHINE_FILE))) {
            throw Invocation.usage(
                    "this command needs the cluster secret; give --cluster-secret-file, or run it as root on a machine that has "
                            + SecretOption.MACHINE_FILE);
        }
        try {
            return new V3Options(
                    line.after(
                            Arguments.everywhere(FLAGS, List.of("--cluster-secret-file=" + SecretOption.MACHINE_FILE))),
                    host);
        } catch (Arguments.BadFlag e) {
            throw Invocation.usage(V3Program.describe(e));
        }
    }

    /// The options of a command without flags of its own that presents these files, whatever the variables name.
    public static V3Options presenting(TlsFiles files, Invocation run) throws CommandFailure {
        List<Flag> replaced = List.of(CERT, KEY, CA_CERT, SecretFileFlag.FLAG, SKIP_VERIFY, USER, PASSWORD, JWT);
        List<String> words = new ArrayList<>(List.of(
                "--cert=" + files.certificate(),
                "--key=" + files.key(),
                "--cacert=" + files.authorities().getFirst()));
        try {
            Arguments typed = V3Program.parse(FLAGS, run.typed());
            for (Flag flag : FLAGS) {
                if (replaced.contains(flag) && typed.isGiven(flag)) {
                    throw Invocation.usage(
                            "this command connects with " + files.certificate() + "; omit --" + flag.name());
                }
                if (!replaced.contains(flag) && run.line().isGiven(flag)) {
                    words.add("--" + flag.name() + "=" + run.line().text(flag));
                }
            }
            return new V3Options(Arguments.everywhere(FLAGS, words), run.host());
        } catch (Arguments.BadFlag e) {
            throw Invocation.usage(V3Program.describe(e));
        }
    }

    /// The options for another cluster, with the same timeouts and limits.
    ///
    /// @param own its endpoints, TLS files and user, as global options
    V3Options forOtherCluster(List<String> own) throws CommandFailure {
        List<String> words = new ArrayList<>(own);
        for (Flag flag : List.of(
                DIAL_TIMEOUT, COMMAND_TIMEOUT, KEEPALIVE_TIME, KEEPALIVE_TIMEOUT, MAX_REQUEST, MAX_RESPONSE, DEBUG)) {
            if (line.isGiven(flag)) {
                words.add("--" + flag.name() + "=" + line.text(flag));
            }
        }
        try {
            return new V3Options(Arguments.everywhere(FLAGS, words), host);
        } catch (Arguments.BadFlag e) {
            throw Invocation.usage(V3Program.describe(e));
        }
    }

    void warn(String text) {
        host.printError(text);
    }

    /// See [Host#responder].
    String responder() {
        return host.responder();
    }

    /// Whether `ETCDCTL_API` is unset.
    boolean isApiUnchosen() {
        return host.variable("ETCDCTL_API").isEmpty();
    }

    /// The token to send without a login; empty for none.
    String token() {
        return line.text(JWT);
    }

    /// 0 for no limit.
    long maxRequestBytes() {
        return line.number(MAX_REQUEST);
    }

    /// 0 for no limit.
    long maxResponseBytes() {
        return line.number(MAX_RESPONSE);
    }

    TlsContexts contexts() {
        return contexts;
    }

    TlsOptions tls() {
        return tls;
    }

    public @Nullable Credentials credentials() {
        return credentials;
    }

    Duration dialTimeout() {
        return timeout(DIAL_TIMEOUT);
    }

    EtcdAccess.Limits limits() {
        Duration connect = dialTimeout().plus(commandTimeout());
        return new EtcdAccess.Limits(
                connect.compareTo(LONGEST) < 0 ? connect : LONGEST,
                commandTimeout(),
                timeout(KEEPALIVE_TIME),
                timeout(KEEPALIVE_TIMEOUT));
    }

    void debug(String text) {
        if (line.isSet(DEBUG)) {
            host.printError(text);
        }
    }

    // Zero means no limit.
    private Duration timeout(Flag flag) {
        Duration given = line.duration(flag);
        return given.isZero() || given.compareTo(LONGEST) > 0
                ? LONGEST
                : given.toMillis() == 0 ? Duration.ofMillis(1) : given;
    }

    private @Nullable Credentials readCredentials() throws CommandFailure {
        String user = GoText.requireText(line.text(USER), "--user");
        String password = GoText.requireText(line.text(PASSWORD), "--password");
        int colon = user.indexOf(':');
        if (user.isEmpty()) {
            return null;
        }
        if (password.isEmpty() && colon >= 0) {
            return new Credentials(user.substring(0, colon), user.substring(colon + 1));
        }
        password = password.isEmpty() ? host.secret("Password: ") : password;
        if (password.isEmpty()) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS,
                    "no password for '" + user + "': give --user " + user
                            + ":password, or the password on standard input");
        }
        return new Credentials(user, password);
    }
}

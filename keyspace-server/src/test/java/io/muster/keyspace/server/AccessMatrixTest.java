package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.common.admission.Audience;
import io.muster.common.admission.RouteTable;
import io.muster.common.secret.CertifiedClient;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthUserListRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.http.tls.ClaimedCertificates;
import io.muster.keyspace.server.AccessSetup.Kind;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.Etcd2Signs;
import io.muster.keyspace.wire.Exposure;
import io.muster.testing.Eventually;
import io.muster.testing.TestJvm;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tries every route that a member's debug log lists, with each kind of caller, directly and through a proxy, in each
/// setup and with each authentication. The expectations are those of the manual's table. `EveryMethodTest` tries every
/// v3 method with each kind of user, so this test needs only one method for each of their permissions.
@Tag("integration")
class AccessMatrixTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern ROUTE = Pattern.compile("route port=client method=(\\S+) path=(\\S+) audience=(\\w+)");
    private static final String V2_VALUE = "v2-confidential";
    private static final String V3_VALUE = "v3-confidential";
    private static final String ROOT = AccessClient.basic("root", "pw");

    // A route that is not listed here must be for administrators, holders of the secret or users of keys.
    private static final Pattern OPEN = Pattern.compile("(GET|HEAD) (/|/assets/.*|/mod/dashboard.*|/log-in|/log-out"
            + "|/clients|/kv.*|/v2/members.*|/v2/machines|/v2/auth/enable|/v2/stats/.*|/version|/health|/livez.*"
            + "|/readyz.*|/metrics|/debug/vars|/muster/doctor|/muster/voters)"
            + "|POST (.*/log-in|.*/log-out|/kv/key|/v3/.*|/v3beta/.*|/muster/cert/renew)");
    // Without authentication, these are closed to application certificates, because they lead to reserved keys.
    private static final Pattern WAYS_TO_KEYS = Pattern.compile(
            "\\w+ (/v2/snapshot|/muster/(clients|leave|retire|reserved|limits.*))|(PUT|DELETE) /v2/auth/.*");
    // These would change the authentication, or take long.
    private static final Pattern ONLY_IF_DENIED =
            Pattern.compile("\\w+ (/v2/auth/enable|/debug/pprof/(profile|trace|heap))");

    private enum Auth {
        NONE,
        V3,
        BOTH,
        V2;

        boolean inV2() {
            return this == BOTH || this == V2;
        }
    }

    private enum Certificate {
        NONE,
        APP,
        ROOT,
        /// Has the name `root`, but no CN.
        SHOWS_ROOT,
        HOLDER
    }

    private enum Login {
        NONE,
        WRONG_PASSWORD,
        APP,
        ROOT,
        ROOT_TOKEN,
        /// Poses as a proxy whose client has root's certificate.
        CLAIMS_ROOT
    }

    private record Route(String method, String path, Audience audience) {
        String line() {
            return method + " " + path;
        }
    }

    /// What the manual lets one caller do.
    private record Rights(Kind kind, Auth auth, Certificate certificate, Login login, boolean proxied) {
        String certified() {
            boolean counts = kind == Kind.SECRET || (kind == Kind.OWN_CA && !proxied);
            return switch (counts ? certificate : Certificate.NONE) {
                case NONE, SHOWS_ROOT -> "";
                case APP -> "app";
                case ROOT, HOLDER -> "root";
            };
        }

        String user(boolean takesTokens) {
            return switch (login) {
                case NONE, CLAIMS_ROOT -> certified();
                case WRONG_PASSWORD -> "";
                case APP -> "app";
                case ROOT -> "root";
                case ROOT_TOKEN -> takesTokens ? "root" : "";
            };
        }

        boolean lacksCertificate() {
            return kind == Kind.CA_ALONE && certificate == Certificate.NONE;
        }

        boolean isApplication() {
            return kind == Kind.SECRET && !certified().equals("root");
        }

        boolean administers(String route) {
            if (lacksCertificate() && !(auth.inV2() && route.contains(" /v2/auth/"))) {
                return false;
            }
            return auth == Auth.NONE
                    ? !isApplication() || !WAYS_TO_KEYS.matcher(route).matches()
                    : user(auth == Auth.V3).equals("root");
        }

        boolean usesV2(String key) {
            boolean reserved = key.contains("coreos.com");
            return auth.inV2()
                    ? user(false).equals("root") || (user(false).equals("app") && key.startsWith("/app/"))
                    : !reserved || !isApplication();
        }

        /// @param key empty for a call that needs root
        boolean usesV3(String user, String key) {
            return !lacksCertificate()
                    && (auth == Auth.NONE
                            || user.equals("root")
                            || (auth != Auth.V2 && user.equals("app") && key.equals("app")));
        }
    }

    private final Set<String> faults = new TreeSet<>();
    private List<Route> routes = List.of();

    @ParameterizedTest
    @EnumSource
    void everyRouteAdmitsOnlyTheCallersOfTheManual(Kind kind, @TempDir Path root) throws Exception {
        Path log = root.resolve("server.log");
        Path jwtKey = Files.writeString(root.resolve("jwt"), "k".repeat(32));
        try (var setup = new AccessSetup(kind, root)) {
            List<String> command = TestJvm.command(
                    List.of("-Dorg.slf4j.simpleLogger.log." + RouteTable.class.getName() + "=debug"),
                    KeyspaceServer.class);
            command.addAll(setup.member.flags(setup.flags(setup.member, "--enable-pprof", "--fleet-lock")));
            if (kind == Kind.OWN_CA) {
                command.add("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + jwtKey);
            }
            var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
            builder.environment().put(Etcd2Signs.PROGRAM, "etcd");
            Process server = builder.start();
            try (var admin = new AccessClient(
                    tls(setup, kind == Kind.PLAIN ? Certificate.NONE : Certificate.ROOT), setup.member)) {
                Eventually.await("the start", LIMIT, () -> {
                    if (!server.isAlive()) {
                        throw new Eventually.Hopeless(Files.readString(log));
                    }
                    return admin.status("", "PUT", "/v2/keys/x", "value=" + V2_VALUE) < 300
                            && admin.must("", "GET", "/v2/members", "").contains(setup.member.clientUrl());
                });
                prepare(setup, admin, Files.readString(log));

                tryCallers(setup, Auth.NONE, admin);
                admin.enableV3();
                tryCallers(setup, Auth.V3, admin);
                admin.enableV2();
                tryCallers(setup, Auth.BOTH, admin);
                admin.must(admin.token("root"), "POST", "/v3/auth/disable", "{}");
                tryCallers(setup, Auth.V2, admin);
            } finally {
                server.destroyForcibly().waitFor();
            }
        }
        assertEquals("", String.join("\n", faults.stream().limit(40).toList()), faults.size() + " faults");
    }

    private void prepare(AccessSetup setup, AccessClient admin, String log) throws Exception {
        // A route for any method that is open to anyone only refuses the methods that its path lacks.
        routes = ROUTE.matcher(log)
                .results()
                .map(line -> new Route(line.group(1), line.group(2), Audience.valueOf(line.group(3))))
                .filter(route -> !route.method().equals("*") || route.audience() != Audience.ANYONE)
                .toList();
        assertTrue(routes.size() > 80, routes::toString);
        String put = "{'key':'eA==','value':'" + AccessClient.base64(V3_VALUE) + "'}";
        Eventually.await("v3", LIMIT, () -> admin.status("", "POST", "/v3/kv/put", put) == 200);
        if (setup.kind == Kind.SECRET) {
            admin.must("", "POST", "/muster/reserved", "{'step':'CLOSE','directories':[]}");
        }
        List<String> flags = new ArrayList<>(
                List.of("--data-dir=" + setup.proxy.dataDir(), "--listen-client-urls=" + setup.proxy.clientUrl()));
        flags.addAll(List.of(setup.flags(setup.proxy, "--proxy=on")));
        setup.secure.servers.start(flags, Map.of(Etcd2Signs.PROGRAM, "etcd"));
        try (var proxied = new AccessClient(admin.http().sslContext(), setup.proxy)) {
            Eventually.await("the proxy", LIMIT, () -> proxied.status("", "POST", "/v3/kv/put", put) == 200);
            HttpResponse<String> own = proxied.send(proxied.request("", "GET", "/v2/config/local/proxy", ""));
            assertEquals(
                    setup.kind == Kind.CA_ALONE,
                    own.headers().allValues(Exposure.PROXY_HEADER).contains("auth-proxy"));
        }
    }

    private static SSLContext tls(AccessSetup setup, Certificate certificate) throws Exception {
        return switch (certificate) {
            case NONE -> setup.withoutCertificate();
            case APP -> setup.certificate("app", true);
            case ROOT -> setup.certificate("root", true);
            case SHOWS_ROOT -> setup.certificate("root", false);
            case HOLDER -> setup.secure.issue(new CertifiedClient.Holder()).context(_ -> {});
        };
    }

    private void tryCallers(AccessSetup setup, Auth auth, AccessClient admin) throws Exception {
        List<Certificate> certificates =
                switch (setup.kind) {
                    case PLAIN -> List.of(Certificate.NONE);
                    case CA_ALONE -> List.of(Certificate.NONE, Certificate.ROOT);
                    case OWN_CA -> List.of(Certificate.APP, Certificate.ROOT, Certificate.SHOWS_ROOT);
                    case SECRET ->
                        List.of(Certificate.APP, Certificate.ROOT, Certificate.SHOWS_ROOT, Certificate.HOLDER);
                };
        var shown = new Shown(admin.token("root"), admin.token("app"), setup.claim("root"));
        for (Certificate certificate : certificates) {
            SSLContext tls = tls(setup, certificate);
            for (Place to : List.of(setup.member, setup.proxy)) {
                var limits = new EtcdAccess.Limits(LIMIT, LIMIT, LIMIT, LIMIT);
                try (var client = new AccessClient(tls, to);
                        var grpc = new V3Channel(
                                new EtcdAccess(List.of(URI.create(to.clientUrl())), () -> tls, null, limits))) {
                    // Credentials are tried with the weakest certificate, and a weak password with root's.
                    List<Login> logins = certificate == certificates.getFirst()
                            ? List.of(Login.values())
                            : certificate == Certificate.ROOT ? List.of(Login.NONE, Login.APP) : List.of(Login.NONE);
                    for (Login login : logins) {
                        var rights = new Rights(setup.kind, auth, certificate, login, to.equals(setup.proxy));
                        tryHttp(client, rights, shown);
                        tryGrpc(grpc, rights, shown);
                    }
                }
            }
        }
    }

    private record Shown(String rootToken, String appToken, String rootClaim) {}

    private void tryHttp(AccessClient client, Rights rights, Shown shown) throws Exception {
        for (Route route : routes) {
            String method = route.method().equals("*") ? "GET" : route.method();
            String path = route.path().replaceAll("\\*|\\{\\w+}", "x");
            switch (route.audience()) {
                case ADMIN -> {
                    boolean allowed = rights.administers(route.line());
                    if (!allowed || !ONLY_IF_DENIED.matcher(route.line()).matches()) {
                        expect(allowed, rights, route.line(), send(client, rights, shown, method, path));
                    }
                }
                case SECRET_HOLDERS ->
                    expect(
                            rights.certificate() == Certificate.HOLDER && !rights.proxied(),
                            rights,
                            route.line(),
                            send(client, rights, shown, method, path));
                default -> {
                    if (route.audience() != Audience.KEY_USERS
                            && !OPEN.matcher(route.line()).matches()) {
                        faults.add(route + " is open to every client");
                    }
                    checkContent(
                            rights,
                            route.line(),
                            send(client, rights, shown, method, path).body());
                }
            }
        }
        for (String key : List.of("/y", "/app/y", "/_coreos.com/fleet/y")) {
            for (String method : List.of("PUT", "GET", "DELETE")) {
                expect(rights.usesV2(key), rights, method + key, send(client, rights, shown, method, "/v2/keys" + key));
            }
        }
        expect(
                rights.usesV2("/coreos.com/"),
                rights,
                "FleetLock",
                send(client, rights, shown, "POST", "/v1/steady-state"));
    }

    private void checkContent(Rights rights, String route, String body) {
        boolean isAdmin = rights.administers(route);
        if ((body.contains(V2_VALUE) && !rights.usesV2("/x"))
                || (body.contains(V3_VALUE) && !rights.usesV3("", "x"))
                || (body.contains("\"cmdline\"") != (isAdmin && route.equals("GET /debug/vars")))) {
            faults.add(rights + ": wrong content of " + route);
        }
    }

    private void tryGrpc(V3Channel channel, Rights rights, Shown shown) throws Exception {
        String token =
                switch (rights.login()) {
                    case NONE, CLAIMS_ROOT -> "";
                    case WRONG_PASSWORD -> "wrong";
                    case APP -> shown.appToken().isEmpty() ? "refused" : shown.appToken();
                    case ROOT, ROOT_TOKEN -> shown.rootToken();
                };
        for (String key : List.of("app", "x", "")) {
            Message request = key.isEmpty()
                    ? AuthUserListRequest.getDefaultInstance()
                    : RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .build();
            V3Channel.Reply reply = channel.call(request, new V3Channel.Options(token, false, LIMIT));
            if (reply instanceof V3Channel.Reply.Response != rights.usesV3(rights.user(true), key)) {
                faults.add(
                        rights + ": gRPC for '" + key + "': " + reply.toString().replace('\n', ' '));
            }
        }
    }

    // Malformed bodies let an admitted request change nothing.
    private static HttpResponse<String> send(
            AccessClient client, Rights rights, Shown shown, String method, String path) throws Exception {
        String authorization =
                switch (rights.login()) {
                    case NONE, CLAIMS_ROOT -> "";
                    case WRONG_PASSWORD -> AccessClient.basic("root", "wrong");
                    case APP -> AccessClient.basic("app", "pw");
                    case ROOT -> ROOT;
                    case ROOT_TOKEN -> "Bearer " + shown.rootToken();
                };
        String body = path.equals("/v1/steady-state")
                ? "{'client_params':{'id':'a','group':'default'}}"
                : path.startsWith("/v2/keys") ? "value=1" : "[";
        HttpRequest.Builder request = client.request(authorization, method, path, method.startsWith("P") ? body : "")
                .header("fleet-lock-protocol", "true")
                .header("Accept", path.matches("/|/(kv|keys|log-|clients).*") ? "text/html" : "*/*");
        if (rights.login() == Login.CLAIMS_ROOT) {
            request.header(ClaimedCertificates.HEADER, shown.rootClaim())
                    .header("Client-Cert", ":" + shown.rootClaim() + ":");
        }
        return client.send(request);
    }

    private void expect(boolean allowed, Rights rights, String what, HttpResponse<String> response) {
        int status = response.statusCode();
        if (allowed == (status == 401 || status == 403) || status == 429 || status == 503) {
            faults.add(rights + ": " + what + ": " + status + " "
                    + response.body().lines().findFirst().orElse(""));
        }
    }
}

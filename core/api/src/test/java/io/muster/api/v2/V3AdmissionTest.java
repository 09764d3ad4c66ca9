package io.muster.api.v2;

import static io.muster.member.TestCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.api.Emulation;
import io.muster.api.v3.port.V3Port;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.Permission;
import io.muster.http.server.HttpServerSetup;
import io.muster.keyspace.Event;
import io.muster.keyspace.access.AccessChange;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who can still write once v2 holds half the memory at which v3 writes stop.
@Tag("integration")
class V3AdmissionTest {
    private static final String[] ANONYMOUS = {"X-None", "1"};
    private static final String[] UNCERTIFIED = {"x-muster-uncertified", "true"};

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private volatile boolean servesV3 = true;

    @TempDir
    private Path root;

    private TestCluster cluster;
    private ClientApi api;
    private String url;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.startWithHeaps(root, 1, 1 << 20);
        assertInstanceOf(Event.class, cluster.set(1, "/full", "x".repeat(1 << 19)));
        var socket = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        url = "http://127.0.0.1:" + socket.socket().getLocalPort();
        api = ClientApi.start(
                List.of(HttpServerSetup.Listener.on(socket, null)),
                cluster.member(1),
                "",
                TestSettings.withFleetLock(),
                Optional.empty(),
                () -> {},
                () -> Emulation.DEFAULT,
                new V3Port.Source(V3Settings.DEFAULT, () -> {
                    throw new AssertionError("no v3 call is made");
                }),
                () -> servesV3,
                InstantSource.system(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                BCrypt.MIN_COST);
    }

    @AfterEach
    void stop() {
        http.close();
        api.close();
        cluster.close();
    }

    @Test
    void aClientWithoutACertificateIsBoundedWhileV3IsServed() throws Exception {
        assertAccepted("/a", ANONYMOUS);
        assertBounded("/a", UNCERTIFIED);
        assertEquals(200, send("DELETE", "/v2/keys/a", "", UNCERTIFIED).statusCode());
        servesV3 = false;
        assertAccepted("/a", UNCERTIFIED);
    }

    @Test
    void v3AuthenticationBoundsWhoeverCouldNotPutTheKey() throws Exception {
        enableV3();
        assertBounded("/a", ANONYMOUS);
        assertBounded("/a", user("root:wrong"));
        assertBounded("/a", user("app:pw"));
        assertAccepted("/app/a", user("app:pw"));
        assertAccepted("/a", user("root:pw"));

        assertRefused(send("POST", "/v2/keys/queue", "value=1", ANONYMOUS));
        assertRefused(send("POST", "/keys", "action=create&name=b&value=1", "Origin", url, "Accept", "text/html"));
        String machine = "{\"client_params\":{\"id\":\"a\",\"group\":\"default\"}}";
        assertRefused(send("POST", "/v1/pre-reboot", machine, "fleet-lock-protocol", "true"));
        assertEquals(
                200,
                send("POST", "/v1/steady-state", machine, "fleet-lock-protocol", "true")
                        .statusCode());
    }

    @Test
    void v2AuthenticationBoundsGuestsAndOnceV3HasDataOtherUsersThanRoot() throws Exception {
        await(cluster.member(1).change(new AccessChange.PutUser("root", hash(), null)));
        await(cluster.member(1).change(new AccessChange.PutUser("app", hash(), List.of("guest"))));
        await(cluster.member(1).change(new AccessChange.Enable()));
        assertBounded("/a", ANONYMOUS);
        assertAccepted("/a", user("app:pw"));

        enableV3();
        assertBounded("/a", user("app:pw"));
        assertAccepted("/app/a", user("app:pw"));
        assertAccepted("/a", user("root:pw"));
    }

    private void enableV3() {
        var permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(ByteString.copyFromUtf8("/app/"))
                .setRangeEnd(ByteString.copyFromUtf8("/app0"));
        v3(AuthCommand.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName("app")));
        v3(AuthCommand.newBuilder()
                .setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("app")
                        .setPerm(permission)));
        for (String name : List.of("root", "app")) {
            v3(AuthCommand.newBuilder()
                    .setUserAdd(AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(base64(hash()))));
            v3(AuthCommand.newBuilder()
                    .setUserGrantRole(
                            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name)));
        }
        v3(AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
    }

    private void v3(AuthCommand.Builder command) {
        var log = cluster.member(1).v3();
        TestCluster.eventually("v3", () -> await(log.linearize()) instanceof Result.Ok);
        assertInstanceOf(
                Result.Ok.class,
                await(log.propose(V3Command.newBuilder()
                        .setAuth(command)
                        .setIdentity(Identity.newBuilder().setRoot(true))
                        .build())));
    }

    private void assertAccepted(String key, String... headers) throws Exception {
        HttpResponse<String> response = send("PUT", "/v2/keys" + key, "value=1", headers);
        assertEquals(2, response.statusCode() / 100, response.body());
    }

    private void assertBounded(String key, String... headers) throws Exception {
        assertRefused(send("PUT", "/v2/keys" + key, "value=1", headers));
    }

    private static void assertRefused(HttpResponse<String> response) {
        assertTrue(response.body().contains("no memory left for clients that v3 would refuse"), response.body());
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .headers(headers)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String[] user(String credentials) {
        return new String[] {"Authorization", "Basic " + base64(credentials)};
    }

    private static String hash() {
        return BCrypt.withDefaults().hashToString(BCrypt.MIN_COST, "pw".toCharArray());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}

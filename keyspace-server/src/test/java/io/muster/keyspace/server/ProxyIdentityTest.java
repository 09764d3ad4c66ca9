package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.Servers.Place;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.testing.Eventually;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whom a member takes a proxy's v3 clients for.
@Tag("integration")
class ProxyIdentityTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NO_USER = "etcdserver: user name is empty";
    private static final String DENIED = "etcdserver: permission denied";
    private static final WatchRequest WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
            .build();

    private final List<V3Channel> channels = new ArrayList<>();
    private SecureServers secure;
    private Place member;
    private Place proxy;

    @BeforeEach
    void create(@TempDir Path root) throws Exception {
        secure = new SecureServers(root);
        member = secure.place("m");
        proxy = secure.place("proxy");
    }

    @AfterEach
    void stop() {
        channels.forEach(V3Channel::close);
        secure.close();
    }

    @Test
    void clientHasItsOwnPermissionsAndNoOthers() throws Exception {
        start();
        V3Channel root = connect(new CertifiedClient.Holder(), proxy);
        enableAuth(root);
        V3Channel app = connect(user("app"), proxy);
        assertEquals("", error(app, put("a")));
        assertEquals(DENIED, error(app, put("b")));
        assertEquals("", error(root, put("b")));

        assertInstanceOf(Reply.Response.class, app.call(put("b"), asRoot(app)));

        String claim = ":"
                + Base64.getEncoder()
                        .encodeToString(Pem.der(secure.issue(user("root")).certificate())) + ":";
        assertEquals(DENIED, putWith(proxy, "b", "client-cert", claim));
        assertEquals(NO_USER, putWith(member, "b", "client-cert", claim, "via", "2 other"));
        // Another proxy in front shows its own certificate for every client.
        assertEquals(NO_USER, putWith(proxy, "a", "via", "2 other"));
        assertEquals(NO_USER, putWith(proxy, "a", "x-forwarded-for", "127.0.0.1"));
    }

    @Test
    void revocationEndsOnlyThatClientsStreams() throws Exception {
        start();
        TlsIdentity app = secure.issue(user("app"));
        try (V3Channel.Call other = connect(user("other"), proxy).open(WATCH);
                V3Channel.Call revoked = connect(user("app"), proxy).open(WATCH);
                var socket = new GatewaySocket(
                        SecureServers.client(app), proxy.clientUrl() + "/v3/watch", UnaryOperator.identity())) {
            assertTrue(ProxyV3Test.next(other, WatchResponse.class).getCreated());
            assertTrue(ProxyV3Test.next(revoked, WatchResponse.class).getCreated());
            assertTrue(socket.ask("{\"create_request\":{\"key\":\"YQ==\"}}").contains("created"));

            assertEquals(
                    200,
                    secure.servers
                            .send("POST", member, CertificateProtocol.REVOKE, "application/json", "{\"name\":\"app\"}")
                            .statusCode());
            // Before the proxy's next poll, the member refuses this.
            assertInstanceOf(
                    Reply.Status.class,
                    connect(user("app"), proxy).call(put("b")).get());
            assertEquals("", error(connect(user("other"), proxy), put("a")));

            assertEquals("UNAVAILABLE", ProxyV3Test.end(revoked).code());
            String last = socket.next();
            assertTrue(last.equals(GatewaySocket.END) || last.contains("\"grpc_code\":14"), last);
            assertEquals(1, ProxyV3Test.next(other, WatchResponse.class).getEventsCount());
        }
    }

    @Test
    void withoutASecretNoClientGetsTheNameInTheProxysCertificate(@TempDir Path files) throws Exception {
        TestAuthority ca = new TestAuthority("ca");
        Path trusted = files.resolve("ca.crt");
        Path certificate = files.resolve("root.crt");
        Path key = files.resolve("root.key");
        ca.write(trusted);
        ca.issue("root", "EC").write(certificate, key, true);
        List<String> flags = new ArrayList<>(List.of(SecureServers.initialCluster(member)));
        for (String prefix : List.of("--", "--peer-")) {
            flags.addAll(List.of(
                    prefix + "cert-file=" + certificate,
                    prefix + "key-file=" + key,
                    prefix + "trusted-ca-file=" + trusted,
                    prefix + "client-cert-auth"));
        }
        secure.servers.start(member, flags.toArray(String[]::new));
        flags.add("--proxy=on");
        secure.servers.startProxy(proxy, flags.toArray(String[]::new));
        SSLContext tls = new TlsFiles(certificate, key, trusted).context();
        V3Channel proxied = connect(tls, proxy);
        Eventually.await("a v3 write", LIMIT, () -> error(proxied, put("ready")), String::isEmpty);
        enableAuth(proxied);

        assertEquals("", error(connect(tls, member), put("b")));
        assertEquals(NO_USER, error(proxied, put("b")));
        assertInstanceOf(Reply.Response.class, proxied.call(put("b"), asRoot(proxied)));
    }

    // Like a member of release 0.3.0, a second proxy lacks the method that shows the check.
    @Test
    void serverThatDoesNotCheckCertificatesGetsNoCall() throws Exception {
        Place second = secure.place("second");
        secure.start(member, "--advertise-client-urls=" + second.clientUrl());
        secure.startProxy(second, member);
        secure.startProxy(proxy, member);
        V3Channel app = connect(user("app"), proxy);
        Eventually.await(
                "the refusal",
                LIMIT,
                () -> app.call(put("a")).get().toString(),
                reply -> reply.matches(".*UNIMPLEMENTED.*cannot check the certificate.*upgrade the members.*"));
    }

    private static void enableAuth(V3Channel root) throws Exception {
        var readWrite =
                Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(ByteString.copyFromUtf8("a"));
        for (Message step : List.of(
                AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setPassword("pw")
                        .build(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build(),
                AuthUserAddRequest.newBuilder().setName("app").setPassword("pw").build(),
                AuthRoleAddRequest.newBuilder().setName("a").build(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("a")
                        .setPerm(readWrite)
                        .build(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("app")
                        .setRole("a")
                        .build(),
                AuthEnableRequest.getDefaultInstance())) {
            assertEquals("", error(root, step));
        }
    }

    private static V3Channel.Options asRoot(V3Channel channel) throws Exception {
        var login = AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword("pw")
                .build();
        String token =
                ((AuthenticateResponse) ((Reply.Response) channel.call(login).get()).message()).getToken();
        return new V3Channel.Options(token, true, LIMIT);
    }

    private void start() throws Exception {
        secure.startCluster(member);
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        V3Channel holder = connect(new CertifiedClient.Holder(), proxy);
        Eventually.await("a v3 write", LIMIT, () -> error(holder, put("ready")), String::isEmpty);
    }

    private V3Channel connect(CertifiedClient client, Place to) throws Exception {
        return connect(secure.issue(client).context(_ -> {}), to);
    }

    private V3Channel connect(SSLContext tls, Place to) {
        var limits = new EtcdAccess.Limits(LIMIT, LIMIT, LIMIT, LIMIT);
        channels.add(new V3Channel(new EtcdAccess(List.of(URI.create(to.clientUrl())), () -> tls, null, limits)));
        return channels.getLast();
    }

    /// The error of a put with the certificate of `app` and further metadata.
    private String putWith(Place to, String key, String... metadata) throws Exception {
        SSLContext tls = secure.issue(user("app")).context(_ -> {});
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", to.client())
                .sslContext(new JdkSslContext(
                        tls,
                        true,
                        null,
                        IdentityCipherSuiteFilter.INSTANCE,
                        new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                "h2"),
                        ClientAuth.NONE,
                        null,
                        false))
                .build();
        Metadata headers = new Metadata();
        for (int i = 0; i < metadata.length; i += 2) {
            headers.put(Metadata.Key.of(metadata[i], Metadata.ASCII_STRING_MARSHALLER), metadata[i + 1]);
        }
        try {
            var _ = KVGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .put(put(key));
            return "";
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getStatus().getDescription());
        } finally {
            channel.shutdownNow();
        }
    }

    private static String error(V3Channel channel, Message request) throws Exception {
        return channel.call(request).get() instanceof Reply.Status status ? status.text() : "";
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static CertifiedClient user(String name) {
        return new CertifiedClient.User(name, 0);
    }
}

package io.muster.api.v3.auth;

import static io.muster.api.v3.auth.AuthCalls.addUser;
import static io.muster.api.v3.auth.AuthCalls.call;
import static io.muster.api.v3.auth.AuthCalls.credentials;
import static io.muster.api.v3.auth.AuthCalls.get;
import static io.muster.api.v3.auth.AuthCalls.login;
import static io.muster.api.v3.auth.AuthCalls.request;
import static io.muster.mvcc.api.V3Error.AUTH_FAILED;
import static io.muster.mvcc.api.V3Error.INVALID_TOKEN;
import static io.muster.mvcc.api.V3Error.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.Passwords;
import io.muster.api.v3.MemberServices;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.V3Cluster;
import io.muster.api.v3.call.V3Context;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleListRequest;
import io.muster.grpc.v3.AuthRoleListResponse;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthStatusRequest;
import io.muster.grpc.v3.AuthStatusResponse;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserGetRequest;
import io.muster.grpc.v3.AuthUserGetResponse;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserListRequest;
import io.muster.grpc.v3.AuthUserListResponse;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.host.loop.Scheduler;
import io.muster.host.process.StartFailure;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members with v3 auth. Each test has its own users.
@Tag("integration")
class V3AuthServiceTest {
    private static V3Cluster cluster;
    private static long leader;
    private static TestClient guest;
    private static TestClient root;

    private final List<MemberServices> extra = new ArrayList<>();
    private final List<V3Command> proposed = new CopyOnWriteArrayList<>();
    private volatile Duration ahead = Duration.ZERO;
    private volatile @Nullable MvccState staleAfterLinearize;
    private volatile @Nullable MvccState staleUntilLinearize;
    private final AtomicReference<@Nullable MvccState> staleOnce = new AtomicReference<>();

    @BeforeAll
    static void start(@TempDir Path dir) throws StartFailure {
        cluster = new V3Cluster(TestCluster.startStable(dir, 3), AuthCalls.settings("--auth-token-ttl=36000"));
        leader = cluster.members().awaitLeader();
        guest = cluster.client(leader);
        assertEquals(V3Error.AUTH_NOT_ENABLED, guest.error(credentials("root", "pw")));
        guest.withToken("ignored while auth is disabled").put("a", "1");
        AuthCalls.enable(guest);
        root = login(guest, "root", "pw");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void closeExtraServices() {
        extra.forEach(MemberServices::close);
    }

    @Test
    void usersAndRolesAreListedAndShownToTheirOwners() {
        addUser(root, "lisa");
        call(root, AuthRoleGrantPermissionRequest.class, "name: 'lisa' perm { key: 'a' range_end: 'b' }");
        TestClient lisa = login(guest, "lisa", "pw");

        var user = lisa.call(request(AuthUserGetRequest.class, "name: 'lisa'"), AuthUserGetResponse.class);
        assertEquals(List.of("lisa"), user.getRolesList());
        assertEquals(leader, user.getHeader().getMemberId());
        assertEquals(
                request(
                                AuthRoleGetResponse.class,
                                "perm { key: 'a' range_end: 'b' } perm { permType: READWRITE key: 'lisa' }")
                        .getPermList(),
                lisa.call(request(AuthRoleGetRequest.class, "role: 'lisa'"), AuthRoleGetResponse.class)
                        .getPermList());
        assertEquals(PERMISSION_DENIED, lisa.error(request(AuthUserGetRequest.class, "name: 'root'")));
        assertEquals(PERMISSION_DENIED, lisa.error(request(AuthRoleGetRequest.class, "role: 'root'")));

        List<String> users = root.call(AuthUserListRequest.getDefaultInstance(), AuthUserListResponse.class)
                .getUsersList();
        assertEquals(users.stream().sorted().toList(), users);
        assertTrue(users.containsAll(List.of("lisa", "root")));
        assertTrue(root.call(AuthRoleListRequest.getDefaultInstance(), AuthRoleListResponse.class)
                .getRolesList()
                .contains("lisa"));
        assertTrue(root.call(AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.class)
                .getEnabled());
    }

    @Test
    void tokenEndsWithItsPasswordOrUser() {
        addUser(root, "paul");
        TestClient old = login(guest, "paul", "pw");
        addUser(root, "another");
        old.put("paul", "1");

        call(root, AuthUserChangePasswordRequest.class, "name: 'paul' password: 'new'");
        assertEquals(INVALID_TOKEN, old.error(get("paul")));
        assertEquals(AUTH_FAILED, guest.error(credentials("paul", "pw")));
        TestClient fresh = login(guest, "paul", "new");
        assertEquals(
                Optional.of("1"), guest.withToken("Bearer " + fresh.token()).get("paul"));

        call(root, AuthUserDeleteRequest.class, "name: 'paul'");
        assertEquals(INVALID_TOKEN, fresh.error(get("paul")));
        assertEquals(AUTH_FAILED, guest.error(credentials("paul", "new")));
        call(root, AuthUserAddRequest.class, "name: 'paul' password: 'new'");
        assertEquals(INVALID_TOKEN, fresh.error(get("paul")));
        for (String forged : List.of("nonsense", "0".repeat(32) + ".1", "0".repeat(32) + ".99999999")) {
            assertEquals(INVALID_TOKEN, guest.withToken(forged).error(get("paul")));
        }
    }

    // etcd's 14571 and 14409
    @Test
    void memberThatWasDownKnowsTokensAndPermissions() {
        long follower = cluster.members().awaitFollower();
        addUser(root, "rita");
        cluster.stop(follower);
        call(root, AuthRoleRevokePermissionRequest.class, "role: 'rita' key: 'rita'");
        call(root, AuthRoleGrantPermissionRequest.class, "name: 'rita' perm { key: 'a' }");
        String token = Objects.requireNonNull(login(guest, "rita", "pw").token());
        cluster.startMember(follower);

        TestClient rita = cluster.client(follower).withToken(token);
        Eventually.await("a read", () -> TestCluster.await(rita.start(get("a"), Message.class)) instanceof Result.Ok);
        assertEquals(PERMISSION_DENIED, rita.error(get("rita")));
        assertEquals(V3Error.USER_EMPTY, cluster.client(follower).error(get("a")));
    }

    @Test
    void tokenExpiresOnlyWhenIdleAndSecretsStayOutOfTheLog() throws StartFailure {
        TestClient client = client("--auth-token-ttl=3600");
        TestClient admin = login(client, "root", "pw");
        call(admin, AuthUserAddRequest.class, "name: 'ida' password: 'first secret'");
        call(admin, AuthUserChangePasswordRequest.class, "name: 'ida' password: 'second secret'");
        TestClient idle = login(client, "ida", "second secret");
        for (int i = 1; i <= 3; i++) {
            ahead = Duration.ofMinutes(50L * i);
            assertEquals(Optional.of("1"), admin.get("a"));
            StoredToken renewal = proposed.getLast().getAuth().getTokenRenew();
            Eventually.await(
                    "the renewal", () -> renewal.equals(log().state().auth().token(renewal.getDigest())));
        }
        assertEquals(INVALID_TOKEN, idle.error(get("a")));

        String logged = proposed.toString();
        assertTrue(logged.contains("hashedPassword"));
        assertFalse(
                logged.contains("secret")
                        || logged.contains(String.valueOf(idle.token()).substring(0, 32)),
                logged);
    }

    @Test
    void passwordThatChangesDuringItsCheckGetsNoToken() throws StartFailure {
        addUser(root, "carl");
        MvccState before = log().state();
        call(root, AuthUserChangePasswordRequest.class, "name: 'carl' password: 'new'");
        TestClient client = client();
        staleAfterLinearize = before;
        assertEquals(AUTH_FAILED, client.error(credentials("carl", "pw")));
    }

    @Test
    void rootRoleHasAllKeysWhateverItWasGranted() {
        assertEquals(
                request(AuthRoleGetResponse.class, "perm { permType: READWRITE range_end: '\\0' }")
                        .getPermList(),
                root.call(request(AuthRoleGetRequest.class, "role: 'root'"), AuthRoleGetResponse.class)
                        .getPermList());
    }

    @Test
    void newPasswordMustFitBcryptFromEtcd36On() {
        String tooLong = "p".repeat(73);
        call(root, AuthUserAddRequest.class, "name: 'long' password: '" + tooLong + "'");
        login(guest, "long", tooLong);
        try (var passwords = new Passwords(InstantSource.system(), 4)) {
            var strict = new V3Passwords(passwords, () -> true);
            assertEquals(
                    new V3Error(V3Error.Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes").result(),
                    strict.hash(tooLong, "").join());
            assertTrue(strict.hash(tooLong.substring(1), "").join() instanceof Result.Ok);
        }
    }

    @Test
    void guessesAreLimited() {
        addUser(root, "gus");
        int guesses = 0;
        V3Error error = AUTH_FAILED;
        for (; error.equals(AUTH_FAILED) && guesses < 1000; guesses++) {
            error = guest.error(credentials("gus", "guess " + guesses));
        }
        assertEquals(V3Error.Code.RESOURCE_EXHAUSTED, error.code());
        assertTrue(guesses > 10);
    }

    @Test
    void hashedPasswordIsAcceptedIfItIsABcryptHash() {
        String hash = Base64.getEncoder().encodeToString(BCrypt.withDefaults().hash(4, "pw".toCharArray()));
        call(root, AuthUserAddRequest.class, "name: 'hans' hashedPassword: '" + hash + "'");
        login(guest, "hans", "pw").grant(60);
        assertEquals(
                V3Error.Code.INVALID_ARGUMENT,
                root.error(request(AuthUserChangePasswordRequest.class, "name: 'hans' hashedPassword: 'cHc='"))
                        .code());
    }

    @Test
    void userWithoutPasswordNeedsItsCertificate() {
        call(root, AuthUserAddRequest.class, "name: 'cn' password: 'pw' options { no_password: true }");
        call(root, AuthUserChangePasswordRequest.class, "name: 'cn' password: 'pw'");
        assertTrue(guest.error(credentials("cn", "pw")).text().endsWith("password was given for no password user"));
        assertEquals(PERMISSION_DENIED, guest.withCertificate("cn").error(get("a")));
        call(root, AuthUserGrantRoleRequest.class, "user: 'cn' role: 'root'");
        assertEquals(Optional.of("1"), guest.withCertificate("cn").get("a"));
        assertEquals(PERMISSION_DENIED, guest.withCertificate("unknown").error(get("a")));
        assertEquals(INVALID_TOKEN, guest.withCertificate("cn").withToken("x").error(get("a")));
        assertTrue(guest.withCertificate("cn")
                .throughGateway()
                .error(get("a"))
                .text()
                .startsWith("CommonName"));
        assertEquals(
                Optional.of("1"), root.withCertificate("cn").throughGateway().get("a"));
    }

    // etcd's 15815
    @Test
    void keysOfALeaseAreShownOnlyToTheirReaders() {
        addUser(root, "lea");
        TestClient lea = login(guest, "lea", "pw");
        long lease = lea.grant(600);
        lea.put("lea", "1", lease);
        var keys = request(LeaseTimeToLiveRequest.class, "keys: true ID: " + lease);
        assertEquals(1, lea.call(keys, LeaseTimeToLiveResponse.class).getKeysCount());

        root.put("hidden", "1", lease);
        assertEquals(PERMISSION_DENIED, lea.error(keys));
        assertEquals(PERMISSION_DENIED, lea.error(LeaseLeasesRequest.getDefaultInstance()));
        call(lea, LeaseTimeToLiveRequest.class, "ID: " + lease);
    }

    // etcd's GHSA-xg4h-6gfc-h4m8
    @Test
    void watchNeedsItsWholeRangeForAsLongAsItRuns() {
        addUser(root, "walt");
        try (var watch = login(guest, "walt", "pw").open(WatchRequest.class, WatchResponse.class)) {
            watch.request(request(WatchRequest.class, "create_request { key: 'walt' range_end: '\\0' }"));
            assertTrue(watch.next().getCancelReason().endsWith(PERMISSION_DENIED.text()));
            watch.request(request(WatchRequest.class, "create_request { key: 'walt' }"));
            assertFalse(watch.next().getCanceled());

            call(root, AuthUserRevokeRoleRequest.class, "name: 'walt' role: 'walt'");
            root.put("walt", "secret");
            AuthCalls.assertMustResume(watch, PERMISSION_DENIED);
        }
    }

    @Test
    void lostPermissionEndsOnlyItsOwnWatch() {
        addUser(root, "wendy");
        addUser(root, "shared");
        call(root, AuthUserGrantRoleRequest.class, "user: 'wendy' role: 'shared'");
        try (var watch = login(guest, "wendy", "pw").open(WatchRequest.class, WatchResponse.class)) {
            watch.request(request(WatchRequest.class, "create_request { key: 'wendy' watch_id: 1 }"));
            assertFalse(watch.next().getCanceled());
            watch.request(request(WatchRequest.class, "create_request { key: 'shared' watch_id: 2 }"));
            assertFalse(watch.next().getCanceled());

            call(root, AuthUserRevokeRoleRequest.class, "name: 'wendy' role: 'shared'");
            root.put("shared", "secret");
            assertEquals(
                    request(
                            WatchResponse.class,
                            "watch_id: 2 canceled: true cancel_reason: 'rpc error: code = PermissionDenied desc = "
                                    + PERMISSION_DENIED.text() + "'"),
                    watch.next().toBuilder().clearHeader().build());
            long revision = root.put("wendy", "1");
            assertEquals(revision, watch.next().getEvents(0).getKv().getModRevision());
        }
    }

    @Test
    void expiredTokenRefusesOnlyTheNewWatch() throws StartFailure {
        TestClient admin = login(client("--auth-token-ttl=3600"), "root", "pw");
        assertRefusesOnlyTheNewWatch(
                admin,
                () -> ahead = Duration.ofHours(2),
                "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
    }

    @Test
    void outdatedJwtRefusesOnlyTheNewWatch(@TempDir Path dir) throws IOException, StartFailure {
        Path secret = Files.writeString(dir.resolve("secret"), "shared");
        TestClient admin = login(client("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + secret), "root", "pw");
        assertRefusesOnlyTheNewWatch(
                admin,
                () -> addUser(root, "newcomer"),
                "rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old");
    }

    private static void assertRefusesOnlyTheNewWatch(TestClient client, Runnable outdateToken, String reason) {
        WatchRequest create = request(WatchRequest.class, "create_request { key: 'quiet' }");
        try (var watch = client.open(WatchRequest.class, WatchResponse.class)) {
            watch.request(create);
            assertFalse(watch.next().getCanceled());
            outdateToken.run();

            watch.request(create);
            assertEquals(
                    request(
                            WatchResponse.class,
                            "watch_id: -1 created: true canceled: true cancel_reason: '" + reason + "'"),
                    watch.next().toBuilder().clearHeader().build());
            long revision = root.put("quiet", "1");
            assertEquals(revision, watch.next().getEvents(0).getKv().getModRevision());
        }
    }

    @Test
    void memberCatchesUpBeforeItDenies() throws StartFailure {
        TestClient late = client().withCertificate("late");
        MvccState before = log().state();
        addUser(root, "late");
        staleUntilLinearize = before;
        late.put("late", "1");
    }

    @Test
    void permissionNeedsAValidRange() {
        addUser(root, "vera");
        for (String range : List.of("", "range_end: 'a'", "key: 'b' range_end: 'a'", "key: 'a' range_end: 'a'")) {
            assertEquals(
                    V3Error.INVALID_AUTH_MANAGEMENT,
                    root.error(request(AuthRoleGrantPermissionRequest.class, "name: 'vera' perm { " + range + " }")));
        }
        call(root, AuthRoleGrantPermissionRequest.class, "name: 'vera' perm { key: 'b' range_end: '\\0' }");
    }

    @Test
    void emptyStartKeyPermitsNoWriteBelowClusterVersion5(@TempDir Path dir) throws StartFailure {
        try (var old = new V3Cluster(TestCluster.startStableAt(4, dir, 1, 10_000), AuthCalls.settings())) {
            long id = old.members().awaitLeader();
            TestClient client = old.client(id);
            addUser(client, "eve");
            // Only mode 3.4 accepts this grant from a client.
            String grant = "auth { role_grant_permission { name: 'eve' perm { permType: READWRITE range_end: 'z' } } }";
            assertTrue(
                    old.members()
                                    .member(id)
                                    .v3()
                                    .propose(request(V3Command.class, grant))
                                    .join()
                            instanceof Result.Ok);
            AuthCalls.enable(client);
            TestClient eve = login(client, "eve", "pw");
            eve.put("eve", "1");
            assertEquals(V3Error.PERMISSION_DENIED, eve.error(request(PutRequest.class, "key: 'a'")));
            assertEquals(V3Error.PERMISSION_DENIED, eve.error(get("a")));
        }
    }

    @Test
    void jwtHasEtcdsClaimsAndAges(@TempDir Path dir) throws IOException, StartFailure {
        Path secret = Files.writeString(dir.resolve("secret"), "shared\n");
        TestClient client = client("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + secret);
        TestClient admin = login(client, "root", "pw");
        Algorithm algorithm = Algorithm.HMAC256("shared\n");
        var claims = JWT.require(algorithm).build().verify(admin.token());
        long revision = log().state().auth().revision();
        assertEquals(Set.of("username", "revision", "exp"), claims.getClaims().keySet());
        assertEquals(revision, claims.getClaim("revision").asLong());

        var own = JWT.create().withClaim("username", "root").withClaim("revision", revision);
        assertEquals(Optional.of("1"), client.withToken(own.sign(algorithm)).get("a"));
        for (String invalid : List.of(
                own.sign(Algorithm.none()),
                own.sign(Algorithm.HMAC256("other")),
                JWT.create().sign(algorithm),
                "a.b.c",
                "bnVsbA.bnVsbA.",
                String.valueOf(root.token()))) {
            assertEquals(INVALID_TOKEN, client.withToken(invalid).error(get("a")), invalid);
        }

        addUser(admin, "jim");
        assertEquals(V3Error.AUTH_OLD_REVISION, admin.error(get("a")));
        assertEquals(INVALID_TOKEN, admin.throughGateway().error(get("a")));
        try (var watch = admin.open(WatchRequest.class, WatchResponse.class)) {
            watch.request(request(WatchRequest.class, "create_request { key: 'a' }"));
            assertTrue(watch.next().getCancelReason().endsWith(INVALID_TOKEN.text()));
        }
        login(client, "jim", "pw").put("jim", "1");
        assertEquals(
                INVALID_TOKEN,
                client.withToken(own.withExpiresAt(Instant.EPOCH).sign(algorithm))
                        .error(get("a")));
    }

    @Test
    void memberWithOnlyThePublicKeyVerifiesButDoesNotSign(@TempDir Path dir) throws Exception {
        TokenOptionsTest.writeKeys(dir, "secp256r1");
        String options = "--auth-token=jwt,sign-method=ES256,";
        TestClient signer = client(options + "priv-key=" + dir.resolve("private"));
        TestClient verifier = client(options + "pub-key=" + dir.resolve("public"));
        assertEquals(
                Optional.of("1"),
                verifier.withToken(String.valueOf(login(signer, "root", "pw").token()))
                        .get("a"));
        assertTrue(verifier.error(credentials("root", "pw")).text().contains("verify-only"));
    }

    private static V3Log log() {
        return cluster.members().member(leader).v3();
    }

    /// A client of further services on the leader, which have these flags and see the log as the test arranges it.
    private TestClient client(String... flags) throws StartFailure {
        V3Log real = log();
        V3Log seen = (V3Log) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {V3Log.class}, (_, method, arguments) -> {
                    switch (method.getName()) {
                        case "now" -> {
                            return real.now().plus(ahead);
                        }
                        case "state" -> {
                            MvccState usual = Objects.requireNonNullElse(staleUntilLinearize, real.state());
                            return Objects.requireNonNullElse(staleOnce.getAndSet(null), usual);
                        }
                        case "linearize" -> {
                            staleUntilLinearize = null;
                            return real.linearize().whenComplete((_, _) -> staleOnce.set(staleAfterLinearize));
                        }
                        case "propose" -> proposed.add((V3Command) arguments[0]);
                        default -> {}
                    }
                    return method.invoke(real, arguments);
                });
        extra.add(new MemberServices(new V3Context(
                cluster.members().member(leader),
                seen,
                AuthCalls.settings(flags),
                Scheduler.SYSTEM,
                Thread::startVirtualThread,
                new SimpleMeterRegistry())));
        return new TestClient(extra.getLast().dispatcher());
    }
}

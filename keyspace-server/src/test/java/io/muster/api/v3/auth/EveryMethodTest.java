package io.muster.api.v3.auth;

import static io.muster.api.v3.auth.AuthCalls.call;
import static io.muster.api.v3.auth.AuthCalls.credentials;
import static io.muster.api.v3.auth.AuthCalls.login;
import static io.muster.api.v3.auth.AuthCalls.request;
import static io.muster.mvcc.api.V3Error.PERMISSION_DENIED;
import static io.muster.mvcc.api.V3Error.USER_EMPTY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.api.v3.V3Cluster;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Policy;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.V3MethodTable;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.host.loop.Scheduler;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.access.AccessChange;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.api.V3Error;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls every method of the dispatcher. One that is not listed here must deny a user without permissions.
@Tag("integration")
class EveryMethodTest {
    private static final Set<String> PUBLIC =
            Set.of("Auth/Authenticate", "Cluster/MemberList", "Health/Check", "Health/Watch");
    private static final Set<String> ANY_USER = Set.of(
            "Lease/LeaseGrant",
            "Lease/LeaseRevoke",
            "Lease/LeaseKeepAlive",
            "Lease/LeaseTimeToLive",
            "Lease/LeaseLeases",
            "Maintenance/Status",
            "Maintenance/Alarm");

    private V3Cluster cluster;
    private long id;
    private TestClient guest;

    @BeforeEach
    void start(@TempDir Path dir) throws StartFailure {
        cluster = new V3Cluster(TestCluster.startStable(dir, 1), AuthCalls.settings());
        id = cluster.members().awaitLeader();
        guest = cluster.client(id);
        // Observe responds only once the election has a leader.
        guest.put("x/1", "leader");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    // etcd's CVE-2026-33413
    @Test
    void withV3AuthEachMethodChecksItsCaller() {
        AuthCalls.addUser(guest, "eve");
        AuthCalls.enable(guest);
        assertEquals(Set.of(), allowed(guest, USER_EMPTY));
        assertEquals(Set.of(), allowed(guest.withToken("wrong"), V3Error.INVALID_TOKEN));
        assertEquals(ANY_USER, allowed(login(guest, "eve", "pw"), PERMISSION_DENIED));
        assertAllAllowed(login(guest, "root", "pw"));
    }

    @Test
    void withOnlyV2AuthEachMethodNeedsItsRoot() {
        enableV2();
        assertEquals(Set.of(), allowed(guest, USER_EMPTY));
        assertEquals(Set.of(), allowed(guest.withCertificate("ann"), PERMISSION_DENIED));
        assertEquals(PERMISSION_DENIED, guest.error(credentials("ann", "v2")));
        assertEquals(V3Error.AUTH_FAILED, guest.error(credentials("root", "wrong")));
        assertEquals(Optional.of("leader"), guest.withCertificate("root").get("x/1"));
        TestClient root = login(guest, "root", "v2");
        assertAllAllowed(root);

        putV2User("root", "new");
        assertEquals(V3Error.INVALID_TOKEN, root.error(AuthCalls.get("x")));
    }

    @Test
    void v3UsersReplaceV2sRootOnlyWhileV3AuthIsEnabled() {
        enableV2();
        TestClient v2Root = login(guest, "root", "v2");
        AuthCalls.enable(v2Root);
        assertEquals(V3Error.INVALID_TOKEN, v2Root.error(AuthCalls.get("x")));
        assertEquals(V3Error.AUTH_FAILED, guest.error(credentials("root", "v2")));

        TestClient v3Root = login(guest, "root", "pw");
        call(v3Root, AuthDisableRequest.class, "");
        assertEquals(V3Error.INVALID_TOKEN, v3Root.error(AuthCalls.get("x")));
        assertEquals(USER_EMPTY, guest.error(AuthCalls.get("x")));
    }

    @Test
    void openStreamsEndWhenV2AuthIsEnabled() {
        var renewal = request(LeaseKeepAliveRequest.class, "ID: " + guest.grant(600));
        try (var watch = guest.open(WatchRequest.class, WatchResponse.class);
                var keepAlive = guest.open(LeaseKeepAliveRequest.class, LeaseKeepAliveResponse.class)) {
            watch.request(request(WatchRequest.class, "create_request { key: 'k' }"));
            assertFalse(watch.next().getCanceled());
            keepAlive.request(renewal);
            assertEquals(600, keepAlive.next().getTTL());

            enableV2();
            login(guest, "root", "v2").put("k", "secret");
            AuthCalls.assertMustResume(watch, USER_EMPTY);
            keepAlive.request(renewal);
            assertEquals(Optional.of(USER_EMPTY), keepAlive.awaitEnd());
        }
    }

    @Test
    void everyStreamEndsWithItsPermission() {
        // Several messages of a range or a snapshot.
        for (int i = 0; i < 4; i++) {
            guest.put("large/" + i, "v".repeat(700_000));
        }
        long lease = guest.grant(600);
        call(guest, PutRequest.class, "key: 'leased' lease: " + lease);
        AuthCalls.addUser(guest, "eve");
        AuthCalls.enable(guest);
        TestClient root = login(guest, "root", "pw");

        for (V3Method<?, ?> method : methods().toList()) {
            if (method instanceof V3Method.Streaming && !PUBLIC.contains(name(method))) {
                Message request =
                        switch (name(method)) {
                            case "Watch/Watch" -> request(WatchRequest.class, "create_request { key: 'x/1' }");
                            case "Lease/LeaseKeepAlive" -> request(LeaseKeepAliveRequest.class, "ID: " + lease);
                            case "KV/RangeStream" -> request(RangeRequest.class, "key: 'large/' range_end: 'large0'");
                            case "Election/Observe", "Maintenance/Snapshot" -> sample(method.request());
                            default -> throw new AssertionError("add a request for " + method.name());
                        };
                call(root, AuthUserGrantRoleRequest.class, "user: 'eve' role: 'root'");
                assertEnds(method, request.getClass(), method.response().getClass(), request, root);
            }
        }
    }

    private <Q extends Message, A extends Message> void assertEnds(
            V3Method<?, ?> method, Class<Q> type, Class<A> response, Message request, TestClient root) {
        try (TestStream<Q, A> stream = login(guest, "eve", "pw").open(type, response)) {
            // A download would otherwise be complete before the change.
            boolean isDownload = !(request instanceof WatchRequest || request instanceof LeaseKeepAliveRequest);
            stream.divert(reply -> {
                stream.setReady(!isDownload);
                stream.restoreTransport();
                stream.send(reply);
            });
            stream.request(type.cast(request));
            var _ = stream.next();

            call(root, AuthUserRevokeRoleRequest.class, "name: 'eve' role: 'root'");
            root.put("x/1", "confidential");
            stream.setReady(true);
            if (request instanceof LeaseKeepAliveRequest) {
                stream.request(type.cast(request));
            }

            Result<A> next = stream.nextOrError();
            assertTrue(
                    next instanceof Result.Failed<A> failed
                            && failed.error().text().endsWith(PERMISSION_DENIED.text()),
                    method.name());
        }
    }

    @Test
    void proxiesKnowEveryMethodAndItsKind() {
        assertEquals(V3MethodTable.names(), methods().map(V3Method::name).collect(Collectors.toSet()));
        methods()
                .forEach(method -> assertEquals(
                        method instanceof V3Method.Unary, V3MethodTable.isUnary(method.name()), method.name()));
    }

    @Test
    void callsAdmittedBeforeV2AuthGetNothingAfterIt() {
        enableV2();
        V3Call early = new V3Call(guest, Identity.getDefaultInstance());
        Set<String> served = methods()
                .filter(method -> method instanceof V3Method.Unary<?, ?> unary
                        && method.name().matches(".*\\.(KV|Lease|Auth|Lock|Election)/.*|.*/(Hash|HashKV|Alarm)")
                        && handle(unary, early) instanceof Result.Ok)
                .map(EveryMethodTest::name)
                .collect(Collectors.toSet());
        assertEquals(Set.of(), served);
    }

    @Test
    void memberThatLearnsOfV2AuthLateLetsNobodyBecomeRoot() throws StartFailure {
        var member = cluster.members().member(id);
        V3Log lagging = (V3Log) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {V3Log.class}, (_, method, arguments) -> {
                    if (Set.of("linearize", "propose").contains(method.getName())) {
                        enableV2();
                    }
                    return method.invoke(member.v3(), arguments);
                });
        var service = new V3AuthService(
                new V3Context(
                        member,
                        lagging,
                        AuthCalls.settings(),
                        Scheduler.SYSTEM,
                        Runnable::run,
                        new SimpleMeterRegistry()),
                V3Policy.DEFAULT);
        var addRole = (V3Method.Unary<?, ?>) service.methods().stream()
                .filter(method -> name(method).equals("Auth/RoleAdd"))
                .findFirst()
                .orElseThrow();
        assertEquals(USER_EMPTY.result(), handle(addRole, new V3Call(guest, Identity.getDefaultInstance())));
        service.close();
    }

    @Test
    void writeThatALaggingMemberAdmittedBeforeV2AuthIsNotApplied() {
        enableV2();
        V3Log log = cluster.members().member(id).v3();
        String txn = "txn { success { request_range { key: 'x/1' } } success { request_delete_range { key: 'x/1' } } }";
        for (String identity : Set.of("", " identity { user: 'eve' auth_revision: 1 }")) {
            assertEquals(USER_EMPTY.result(), TestCluster.await(log.propose(request(V3Command.class, txn + identity))));
        }
        assertEquals(Optional.of("leader"), guest.withCertificate("root").get("x/1"));
    }

    @Test
    void keysStayClosedWhileTheStoreLagsBehindTheChangeFromV2AuthToV3Auth() {
        AuthCalls.addUser(guest, "root");
        enableV2();
        var member = cluster.members().member(id);
        whileStoreIsStalled(() -> {
            var _ = member.v3().propose(request(V3Command.class, "identity { root: true } auth { enable {} }"));
            // This puts the two changes into different entries.
            putV2User("ann", "new");
            TestCluster.await(member.change(new AccessChange.Disable()));
            assertFalse(member.access().enabled() || member.v3().state().auth().enabled());

            assertEquals(USER_EMPTY, guest.error(request(RangeRequest.class, "key: 'x/1' serializable: true")));
        });
    }

    @Test
    void keysOpenWithTheEndOfV2AuthWhileTheStoreLagsBehindWrites() {
        enableV2();
        var member = cluster.members().member(id);
        whileStoreIsStalled(() -> {
            var _ = member.v3().propose(request(V3Command.class, "identity { root: true } put { key: 'later' }"));
            putV2User("ann", "new");
            TestCluster.await(member.change(new AccessChange.Disable()));

            var found = guest.call(request(RangeRequest.class, "key: 'k' serializable: true"), RangeResponse.class);
            assertEquals(1, found.getCount());
        });
    }

    // The store stops after a put of the key `k`.
    private void whileStoreIsStalled(Runnable steps) {
        V3Log log = cluster.members().member(id).v3();
        var stalled = new CompletableFuture<Void>();
        var resumed = new CompletableFuture<Void>();
        log.subscribe(new V3Log.Listener() {
            @Override
            public void applied(List<Revision> revisions, MvccState state) {
                stalled.complete(null);
                resumed.join();
            }

            @Override
            public void replaced(MvccState state) {}
        });
        try {
            var _ = log.propose(request(V3Command.class, "identity { root: true } put { key: 'k' }"));
            TestCluster.await(stalled);
            steps.run();
        } finally {
            resumed.complete(null);
        }
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message, A extends Message> Result<A> handle(V3Method.Unary<Q, A> method, V3Call call) {
        return TestCluster.await(method.handler().apply((Q) sample(method.request()), call))
                .map(V3Reply::takeWhole);
    }

    private void enableV2() {
        putV2User("root", "v2");
        putV2User("ann", "v2");
        TestCluster.await(cluster.members().member(id).change(new AccessChange.Enable()));
        assertTrue(cluster.members().member(id).access().enabled());
    }

    private void putV2User(String name, String password) {
        String hash = BCrypt.withDefaults().hashToString(4, password.toCharArray());
        TestCluster.await(cluster.members().member(id).change(new AccessChange.PutUser(name, hash, null)));
    }

    /// The methods, besides the public ones, that do not fail with this error.
    private Set<String> allowed(TestClient client, V3Error denial) {
        Set<String> names = methods()
                .filter(method -> !outcome(client, method).endsWith(denial.text()))
                .map(EveryMethodTest::name)
                .collect(Collectors.toSet());
        assertTrue(names.containsAll(PUBLIC), names::toString);
        return names.stream().filter(name -> !PUBLIC.contains(name)).collect(Collectors.toSet());
    }

    private void assertAllAllowed(TestClient root) {
        // AuthDisable comes last, so that auth is enabled for all others.
        Stream.concat(
                        methods().filter(method -> !name(method).equals("Auth/AuthDisable")),
                        methods().filter(method -> name(method).equals("Auth/AuthDisable")))
                .forEach(method -> assertFalse(
                        Stream.of(USER_EMPTY, PERMISSION_DENIED, V3Error.INVALID_TOKEN)
                                .map(V3Error::text)
                                .toList()
                                .contains(outcome(root, method)),
                        method.name()));
    }

    private Stream<V3Method<?, ?>> methods() {
        return cluster.dispatcher(id).methods().stream();
    }

    private static String name(V3Method<?, ?> method) {
        return method.name().substring(method.name().lastIndexOf('.') + 1);
    }

    /// The error's text; empty after a success.
    private String outcome(TestClient client, V3Method<?, ?> method) {
        return switch (method) {
            case V3Method.Unary<?, ?> _ ->
                TestCluster.await(client.start(sample(method.request()), Message.class))
                                instanceof Result.Failed<Message> failed
                        ? failed.error().text()
                        : "";
            case V3Method.Streaming<?, ?> _ ->
                firstOutcome(
                        client, method.request().getClass(), method.response().getClass(), sample(method.request()));
        };
    }

    private static <Q extends Message, A extends Message> String firstOutcome(
            TestClient client, Class<Q> type, Class<A> response, Message request) {
        try (TestStream<Q, A> stream = client.open(type, response)) {
            stream.request(type.cast(request));
            return switch (stream.nextOrError()) {
                case Result.Ok<A> ok ->
                    ok.value() instanceof WatchResponse watch
                            ? watch.getCancelReason().replaceAll(".*desc = ", "")
                            : "";
                case Result.Failed<A> failed -> failed.error().text();
            };
        }
    }

    /// A request that is about the key, user or role `x`.
    private static Message sample(Message empty) {
        if (empty instanceof TxnRequest) {
            return request(TxnRequest.class, "compare { key: 'x' }");
        }
        if (empty instanceof WatchRequest) {
            return request(WatchRequest.class, "create_request { key: 'x' }");
        }
        Message.Builder sample = empty.toBuilder();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            if (field.getName().equals("leader")) {
                sample.setField(field, sample(sample.newBuilderForField(field).build()));
            } else if (Set.of("key", "name", "role", "user").contains(field.getName())) {
                sample.setField(field, field.getType() == FieldDescriptor.Type.BYTES ? TestClient.bytes("x") : "x");
            } else if (field.getName().equals("lease")) {
                sample.setField(field, 1L);
            }
        }
        return sample.build();
    }
}

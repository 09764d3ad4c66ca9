package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.alarm;
import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.command;
import static io.muster.mvcc.KvRequests.compact;
import static io.muster.mvcc.KvRequests.grant;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.revoke;
import static io.muster.mvcc.KvRequests.txn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.Permission;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.EtcdVersionField;
import io.muster.mvcc.backend.MemoryBackend;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests from etcd's log, and the first entry after them.
class EtcdEntriesTest {
    private static final long AUTH_REVISION = 5;
    private static final Instant LATER = Instant.parse("2026-01-01T00:00:00Z");

    private final MvccStore secured = secured();

    @Test
    void whatEtcdRejectedIsRejectedAgain() {
        assertTrue(allows("u", AUTH_REVISION, put("mine", "")));
        assertFalse(allows("u", AUTH_REVISION, put("other", "")));
        assertFalse(allows("u", AUTH_REVISION, txn(put("other", ""))));
        assertFalse(allows("", 0, put("mine", "")));
        assertFalse(allows("u", AUTH_REVISION - 1, put("mine", "")));
        assertFalse(allows("root", AUTH_REVISION - 1, put("mine", "")));
        assertFalse(allows("root", AUTH_REVISION, txn(range("a", "").setRevision(99), put("a", ""))));
        assertFalse(allows("u", AUTH_REVISION, addRole()));
    }

    @Test
    void whatEtcdDidNotCheckIsCarriedOut() {
        assertTrue(allows("u", AUTH_REVISION, txn(txn(put("other", "")))));
        assertTrue(allows("", 0, compact(2)));
        assertTrue(allows("", 0, grant(1)));
        assertTrue(allows("root", AUTH_REVISION, put("other", "").setLease(1)));
        assertFalse(allows("u", AUTH_REVISION, put("mine", "").setLease(1)));
        assertFalse(allows("u", AUTH_REVISION, revoke(1)));
        assertTrue(allows("u", AUTH_REVISION, txn(put("mine", "").setLease(1))));
        assertTrue(allows("root", AUTH_REVISION - 1, addRole()));
    }

    @Test
    void aSecondGrantOfARangeKeepsTheFirstWhereEtcdDid() {
        grantTwice();
        assertTrue(allows("u", secured.state().auth().revision(), put("z", "")));
    }

    @Test
    void aRevocationRemovesEveryPermissionForItsRange() {
        grantTwice();
        var revocation =
                AuthRoleRevokePermissionRequest.newBuilder().setRole("r").setKey(bytes("z"));
        applyAsRoot(AuthCommand.newBuilder().setRoleRevokePermission(revocation));
        assertEquals(List.of(), typesOfZ());
    }

    @Test
    void aNewGrantReplacesEveryPermissionForItsRange() {
        grantTwice();
        applyAsRoot(grantZ(Permission.Type.WRITE, ""));
        assertEquals(List.of(Permission.Type.WRITE), typesOfZ());
    }

    @ParameterizedTest
    @ValueSource(strings = {"zz", "\0"})
    void anEmptyStartKeyGrantsItsRangeOnlyToEntriesOfEarlierReleases(String end) {
        var permission =
                Permission.newBuilder().setPermType(Permission.Type.READWRITE).setRangeEnd(bytes(end));
        var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("r").setPerm(permission);
        assertTrue(allows("root", AUTH_REVISION, AuthCommand.newBuilder().setRoleGrantPermission(grant)));
        Identity user = Identity.newBuilder()
                .setUser("u")
                .setAuthRevision(AUTH_REVISION + 1)
                .build();
        V3Command.Builder other = command(put("other", "")).setIdentity(user);

        assertEquals(
                V3Error.PERMISSION_DENIED, secured.state().auth().checkRead(user, KeyRange.single(bytes("other"))));
        assertTrue(allowsAt(3, other.setEtcdVersion(304)));
        assertFalse(allowsAt(3, other.setEtcdVersion(EtcdVersionField.of(304))));
        assertTrue(allowsAt(4, other.clearEtcdVersion()));
        assertFalse(allowsAt(5, other));
        assertTrue(secured.state().auth().needsEmptyStartKey(other.build()));
        assertFalse(secured.state()
                .auth()
                .needsEmptyStartKey(
                        command(put("mine", "").setLease(1)).setIdentity(user).build()));
        assertTrue(allowsAt(5, command(put("mine", "")).setIdentity(user)));
    }

    @Test
    void theLimitsOfNamesDoNotApply() {
        String name = "n".repeat(2000);
        assertTrue(allows(
                "root",
                AUTH_REVISION,
                AuthCommand.newBuilder()
                        .setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name))));
        assertTrue(secured.state().auth().roleNames().contains(name));
    }

    @Test
    void aFullStoreRejectsPutsExceptInNestedTransactions() {
        assertTrue(allows("", 0, alarm(AlarmRequest.AlarmAction.ACTIVATE, 1, AlarmType.NOSPACE)));
        assertFalse(allows("root", AUTH_REVISION, txn(put("a", ""))));
        assertTrue(allows("root", AUTH_REVISION, txn(txn(put("a", "")))));
    }

    @Test
    void storesThatWereImportedAtDifferentEntriesBecomeEqual() {
        MvccStore early = new MvccStore(new MemoryBackend());
        inherit(early, put("a", "1"), put("a", "2"), compact(3), grant(9), revoke(9), grant(8), grant(7));

        MemoryBackend backend = new MemoryBackend();
        StoreLoader loader = new StoreLoader(backend, 3);
        loader.put(
                0,
                KeyValue.newBuilder()
                        .setKey(bytes("a"))
                        .setValue(bytes("2"))
                        .setCreateRevision(2)
                        .setModRevision(3)
                        .setVersion(2)
                        .build());
        inherit(loader.finish(3, List.of()), grant(7), grant(8));
        MvccStore late = new MvccStore(backend);
        assertTrue(late.state().inheriting());

        assertEquals(continueWith(early, "x"), continueWith(late, "x"));
        assertEquals(hash(early), hash(late));
        assertNotEquals(
                continueWith(early, "y").digest(), continueWith(late, "z").digest());
    }

    @Test
    void aStoreWithoutDataBecomesEqualToANewOne() {
        MvccStore used = new MvccStore(new MemoryBackend());
        inherit(used, grant(1), revoke(1), put("a", "").setLease(1));
        MvccStore unused = new MvccStore(new MemoryBackend());
        assertEquals(continueWith(unused, "x"), continueWith(used, "x"));
        assertEquals(hash(unused), hash(used));
    }

    private boolean allows(String user, long authRevision, Message.Builder request) {
        V3Command logged = command(request)
                .setEtcdVersion(304)
                .setIdentity(Identity.newBuilder().setUser(user).setAuthRevision(authRevision))
                .build();
        return secured.apply(secured.appliedIndex() + 1, Instant.EPOCH, List.of(logged))
                        .results()
                        .getFirst()
                instanceof Result.Ok;
    }

    private boolean allowsAt(int clusterVersion, V3Command.Builder command) {
        var rules = new EntryRules(clusterVersion, false);
        return secured.apply(
                                secured.appliedIndex() + 1,
                                Instant.EPOCH,
                                List.of(command.build()),
                                rules,
                                EventDetail.PREVIOUS)
                        .results()
                        .getFirst()
                instanceof Result.Ok;
    }

    private void grantTwice() {
        assertTrue(allows("root", AUTH_REVISION, grantZ(Permission.Type.READ, "zz")));
        assertTrue(allows("root", AUTH_REVISION, grantZ(Permission.Type.WRITE, "")));
        assertTrue(allows("root", AUTH_REVISION, grantZ(Permission.Type.READ, "")));
        assertEquals(List.of(Permission.Type.WRITE, Permission.Type.READ), typesOfZ());
    }

    private List<Permission.Type> typesOfZ() {
        return Objects.requireNonNull(secured.state().auth().role("r")).getPermissionsList().stream()
                .filter(granted -> granted.getKey().equals(bytes("z"))
                        && granted.getRangeEnd().isEmpty())
                .map(Permission::getPermType)
                .toList();
    }

    private void applyAsRoot(AuthCommand.Builder request) {
        V3Command own = command(request)
                .setIdentity(Identity.newBuilder().setRoot(true))
                .build();
        secured.apply(secured.appliedIndex() + 1, LATER, List.of(own));
    }

    private static AuthCommand.Builder grantZ(Permission.Type type, String end) {
        var permission =
                Permission.newBuilder().setPermType(type).setKey(bytes("z")).setRangeEnd(bytes(end));
        return AuthCommand.newBuilder()
                .setRoleGrantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder().setName("r").setPerm(permission));
    }

    private static void inherit(MvccStore store, Message.Builder... requests) {
        for (Message.Builder request : requests) {
            store.apply(
                    store.appliedIndex() + 1,
                    Instant.EPOCH,
                    List.of(command(request).setEtcdVersion(304).build()));
        }
    }

    private static MvccState continueWith(MvccStore store, String value) {
        store.apply(100, LATER, List.of(command(put("a", value)).build()));
        return store.state();
    }

    private static int hash(MvccStore store) {
        try (MvccView view = store.view()) {
            return view.hash();
        }
    }

    private static AuthCommand.Builder addRole() {
        return AuthCommand.newBuilder()
                .setRoleAdd(AuthRoleAddRequest.newBuilder().setName("new"));
    }

    private static MvccStore secured() {
        StoreLoader loader = new StoreLoader(new MemoryBackend(), -1);
        var mine = Permission.newBuilder().setKey(bytes("mine")).setPermType(Permission.Type.READWRITE);
        loader.auth(
                StoredAuth.newBuilder()
                        .setEnabled(true)
                        .setRevision(AUTH_REVISION)
                        .build(),
                List.of(
                        StoredUser.newBuilder().setName("root").addRoles("root").build(),
                        StoredUser.newBuilder().setName("u").addRoles("r").build()),
                List.of(StoredRole.newBuilder()
                        .setName("r")
                        .addPermissions(mine)
                        .build()));
        return loader.finish(1, List.of());
    }
}

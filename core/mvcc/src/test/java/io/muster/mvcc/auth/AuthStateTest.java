package io.muster.mvcc.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.muster.mvcc.api.V3Error.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.Permission;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.MemoryBackend;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands are written in protobuf's text format.
class AuthStateTest {
    private static final Identity MEMBER = Identity.newBuilder().setRoot(true).build();

    private MemoryBackend backend = new MemoryBackend();
    private MvccStore store = new MvccStore(backend);

    @BeforeEach
    void enableAuth() {
        assertEquals(V3Error.ROOT_USER_MISSING, auth("enable {}"));
        change("user_add { name: 'root' }");
        assertEquals(V3Error.ROOT_ROLE_MISSING, auth("enable {}"));
        change("user_grant_role { user: 'root' role: 'root' }");
        change("user_add { name: 'eve' }");
        change("role_add { name: 'app' }");
        change("user_grant_role { user: 'eve' role: 'app' }");
        grant("app", "READ", "r", "");
        grant("app", "WRITE", "w", "");
        grant("app", "READWRITE", "own/", "own0");
        change("enable {}");
        assertNull(run(MEMBER, "lease { grant { ID: 1 TTL: 60 } }"));
        assertNull(run(MEMBER, "lease { grant { ID: 2 TTL: 60 } }"));
        assertNull(run(MEMBER, "put { key: 'r' lease: 1 }"));
        assertNull(run(MEMBER, "put { key: 'w' lease: 2 }"));
    }

    // etcd's CVE-2026-33343, 21681 and 22140
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "put { key: 'w' }                                 | true",
                "put { key: 'r' }                                 | false",
                "put { key: 'w' prev_kv: true }                   | false",
                "put { key: 'own/a' prev_kv: true }               | true",
                "put { key: 'own/a' lease: 1 }                    | false",
                "put { key: 'own/a' lease: 2 }                    | true",
                "delete_range { key: 'w' }                        | true",
                "delete_range { key: 'w' prev_kv: true }          | false",
                "delete_range { key: 'w' range_end: 'x' }         | false",
                "delete_range { key: 'own/' range_end: 'own0' }   | true",
                "txn { compare { key: 'r' } }                     | true",
                "txn { compare { key: 'w' } }                     | false",
                "txn { compare { key: 'r' range_end: 's' } }      | false",
                "txn { success { request_range { key: 'r' } } }   | true",
                "txn { success { request_range { key: 'w' } } }   | false"
            })
    void permissionsApplyAtEveryDepthAndInBothBranches(String operation, boolean allowed) {
        String nested = "txn { success { request_" + operation + " } }";
        for (String command : List.of(
                operation,
                nested,
                "txn { success { request_" + nested + " } }",
                "txn { failure { request_" + nested + " } }")) {
            long revision = store.state().revision();
            assertEquals(V3Error.USER_EMPTY, run(Identity.getDefaultInstance(), command), command);
            assertEquals(allowed ? null : PERMISSION_DENIED, run(user("eve"), command), command);
            assertTrue(allowed || revision == store.state().revision(), command);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "lease { grant { ID: 3 TTL: 9 } }                 | true",
                "lease { keep_alive { ID: 1 } }                   | false",
                "lease { keep_alive { ID: 2 } }                   | true",
                "lease { revoke { ID: 1 } }                       | false",
                "lease { revoke { ID: 2 } }                       | true",
                "compact { revision: 2 }                          | false",
                "alarm { action: GET }                            | true",
                "alarm { action: ACTIVATE alarm: NOSPACE }        | false",
                "alarm { action: DEACTIVATE alarm: NOSPACE }      | false",
                "auth { disable {} }                              | false",
                "auth { token_add { digest: 'a' } }               | false",
                "auth { user_grant_role { user: 'eve' role: 'root' } } | false"
            })
    void otherCommandsNeedTheKeysOfTheirLeaseOrRoot(String command, boolean allowed) {
        assertEquals(allowed ? null : PERMISSION_DENIED, run(user("eve"), command));
        if (!allowed) {
            assertNull(run(user("root"), command));
        }
    }

    @Test
    void rangesOfAllRolesAreMerged() {
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            String name = "u" + round;
            change("user_add { name: '" + name + "' }");
            List<KeyRange> granted = new ArrayList<>();
            for (String role : List.of(name + "a", name + "b")) {
                change("role_add { name: '" + role + "' }");
                change("user_grant_role { user: '" + name + "' role: '" + role + "' }");
                for (int i = 0; i < 3; i++) {
                    String start = "" + random.nextInt(10);
                    String end = random.nextInt(8) == 0 ? "\0" : "" + random.nextInt(10);
                    grant(role, "READ", start, end);
                    granted.add(range(start, end));
                }
            }
            for (int start = 0; start < 10; start++) {
                for (int end = start + 1; end <= 10; end++) {
                    boolean covered = IntStream.range(start, end).allMatch(key -> granted.stream()
                            .anyMatch(range -> range.contains(copyFromUtf8("" + key))));
                    KeyRange asked = range("" + start, end == 10 ? "\0" : "" + end);
                    assertEquals(covered, state().checkRead(user(name), asked) == null, () -> asked + " in " + granted);
                }
            }
        }
    }

    // etcd's GHSA-xg4h-6gfc-h4m8
    @Test
    void permissionForOneKeyDoesNotCoverTheKeysAfterIt() {
        assertNull(state().checkRead(user("eve"), range("r", "")));
        assertEquals(PERMISSION_DENIED, state().checkRead(user("eve"), range("r", "\0")));
        assertEquals(PERMISSION_DENIED, state().checkRead(user("eve"), range("own/", "\0")));
    }

    // etcd's 14571 and 14409
    @Test
    void stateIsTheSameAfterARestart() {
        change("token_add { digest: 'a' expires: 5 }");
        change("role_add { name: 'gone' }");
        change("user_grant_role { user: 'eve' role: 'gone' }");
        change("role_delete { role: 'gone' }");
        change("role_revoke_permission { role: 'app' key: 'r' }");
        AuthState before = state();
        backend.flush();
        backend = backend.reopen();
        store = new MvccStore(backend);

        assertEquals(before, state());
        assertEquals(before.bytes, state().bytes);
        assertEquals(List.of("app"), Objects.requireNonNull(state().user("eve")).getRolesList());
        assertNull(run(user("eve"), "put { key: 'w' }"));
        assertEquals(PERMISSION_DENIED, state().checkRead(user("eve"), range("r", "")));
    }

    @Test
    void identityIsVoidAfterItsPasswordChangesOrItsUserIsReplaced() {
        Identity eve = user("eve");
        change("role_add { name: 'other' }");
        assertNull(run(eve, "put { key: 'w' }"));
        change("user_change_password { name: 'eve' }");
        assertEquals(V3Error.AUTH_OLD_REVISION, run(eve, "put { key: 'w' }"));

        eve = user("eve");
        change("user_delete { name: 'eve' }");
        assertEquals(PERMISSION_DENIED, state().checkUser(eve));
        change("user_add { name: 'eve' }");
        assertEquals(V3Error.AUTH_OLD_REVISION, state().checkUser(eve));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "user_add {}                                          | user name is empty",
                "user_add { name: 'eve' }                             | user name already exists",
                "user_add { name: 'x' hashedPassword: '*' }           | invalid auth management",
                "user_delete { name: 'root' }                         | invalid auth management",
                "user_delete { name: 'x' }                            | user name not found",
                "user_change_password { name: 'x' }                   | user name not found",
                "user_grant_role { user: 'eve' role: 'x' }            | role name not found",
                "user_revoke_role { name: 'root' role: 'root' }       | invalid auth management",
                "user_revoke_role { name: 'eve' role: 'root' }        | role is not granted to the user",
                "role_add {}                                          | role name is empty",
                "role_add { name: 'app' }                             | role name already exists",
                "role_delete { role: 'root' }                         | invalid auth management",
                "role_grant_permission { name: 'app' }                | permission not given",
                "role_revoke_permission { role: 'app' key: 'own/' }   | permission is not granted to the role",
                "token_renew { digest: 'a' }                          | invalid auth token"
            })
    void rejectedChangeHasEtcdsTextAndNoEffect(String command, String text) {
        AuthState before = state();
        assertEquals(
                "etcdserver: " + text, Objects.requireNonNull(auth(command)).text());
        assertEquals(before, state());
    }

    @Test
    void revisionCountsChangesAsInEtcd() {
        assertEquals(9, state().revision());
        change("enable {}");
        change("user_grant_role { user: 'eve' role: 'app' }");
        change("token_add { digest: 'a' expires: 5 }");
        assertEquals(9, state().revision());
        change("disable {}");
        change("disable {}");
        assertEquals(10, state().revision());
        assertNull(state().token(copyFromUtf8("a")));
    }

    @Test
    void tokensAreDroppedWhenExpiredOrBeyondTheLimit() {
        List<V3Command> commands = new ArrayList<>();
        for (int i = 0; i <= AuthCommands.TOKENS_MAX; i++) {
            var token =
                    StoredToken.newBuilder().setDigest(copyFromUtf8("t" + i)).setExpires(10 + i);
            commands.add(V3Command.newBuilder()
                    .setIdentity(MEMBER)
                    .setAuth(AuthCommand.newBuilder().setTokenAdd(token))
                    .build());
        }
        var _ = store.apply(store.appliedIndex() + 1, Instant.EPOCH, commands);
        assertEquals(AuthCommands.TOKENS_MAX, state().tokens.byDigest().size());
        assertNull(state().token(copyFromUtf8("t0")));

        change("token_renew { digest: 't1' renewed: 20 expires: 99 }");
        assertNotNull(state().token(copyFromUtf8("t1")));
        assertNull(state().token(copyFromUtf8("t10")));
        assertNotNull(state().token(copyFromUtf8("t11")));
    }

    @Test
    @Tag("integration")
    void namesAndTheTotalSizeAreLimited() {
        String tooLong = "n".repeat(AuthCommands.NAME_BYTES_MAX + 1);
        assertTrue(String.valueOf(auth("user_add { name: '" + tooLong + "' }")).contains("1024 bytes"));
        assertTrue(String.valueOf(auth("role_add { name: '" + tooLong + "' }")).contains("1024 bytes"));

        var huge = AuthRoleGrantPermissionRequest.newBuilder()
                .setName("app")
                .setPerm(Permission.newBuilder().setKey(ByteString.copyFrom(new byte[(int) AuthCommands.BYTES_MAX])));
        var command = V3Command.newBuilder().setAuth(AuthCommand.newBuilder().setRoleGrantPermission(huge));
        AuthState before = state();
        assertTrue(String.valueOf(run(MEMBER, command)).contains("32 MiB"));
        assertEquals(before, state());
    }

    private AuthState state() {
        return store.state().auth();
    }

    private Identity user(String name) {
        return Identity.newBuilder()
                .setUser(name)
                .setAuthRevision(state().revision())
                .build();
    }

    private static KeyRange range(String key, String end) {
        return KeyRange.of(copyFromUtf8(key), copyFromUtf8(end));
    }

    private void grant(String role, String type, String key, String end) {
        change("role_grant_permission { name: '%s' perm { permType: %s key: '%s' range_end: '%s' } }"
                .formatted(role, type, key, end));
    }

    private void change(String command) {
        assertNull(auth(command), command);
    }

    private @Nullable V3Error auth(String command) {
        return run(MEMBER, "auth { " + command + " }");
    }

    private @Nullable V3Error run(Identity identity, String command) {
        try {
            return run(identity, TextFormat.parse(command, V3Command.class).toBuilder());
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(command, e);
        }
    }

    private @Nullable V3Error run(Identity identity, V3Command.Builder command) {
        var commands = List.of(command.setIdentity(identity).build());
        return store.apply(store.appliedIndex() + 1, Instant.EPOCH, commands)
                                .results()
                                .getFirst()
                        instanceof Result.Failed<Message> failed
                ? failed.error()
                : null;
    }
}

package io.muster.bench.fuzz.v3;

import static io.muster.bench.fuzz.v3.UserRequest.ROOT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleDeleteRequest;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleListRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthStatusRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserGetRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserListRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.UserAddOptions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/// Random requests of the Auth service.
final class AuthRequests {
    // bcrypt uses 72 bytes, and repeats a shorter password after a NUL byte.
    private static final String P71 = "p".repeat(71);
    private static final List<String> FITTING = List.of("pw", "pw\0", "pw\0pw", P71, P71 + "\0", P71 + "A", P71 + "B");
    private static final List<String> TOO_LONG = List.of(P71 + "Ax", P71 + "é");
    private static final ByteString LONE_KEY = ByteString.copyFromUtf8("b");

    private final Random random;
    private final KeyRequests keys;
    private final Accounts accounts;
    private final Oracle oracle;
    private final Queue<Message> planned = new ArrayDeque<>();

    AuthRequests(Random random, KeyRequests keys, Accounts accounts, Oracle oracle) {
        this.random = random;
        this.keys = keys;
        this.accounts = accounts;
        this.oracle = oracle;
    }

    Message next() {
        if (!planned.isEmpty()) {
            return planned.remove();
        }
        String user = name(accounts.names().get(random.nextInt(accounts.names().size())));
        String role = name("role" + random.nextInt(3));
        return switch (random.nextInt(32)) {
            case 0 -> switchAuth();
            case 1, 2, 3 -> addUser(user);
            case 4 -> AuthUserDeleteRequest.newBuilder().setName(user).build();
            case 5 -> AuthUserGetRequest.newBuilder().setName(user).build();
            case 6 ->
                keys.chance(50) ? AuthUserListRequest.getDefaultInstance() : AuthRoleListRequest.getDefaultInstance();
            case 7 ->
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(newPassword())
                        .build();
            case 8, 9, 10, 11 -> grantRole(user, role);
            case 12 ->
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build();
            case 13, 14, 15 -> AuthRoleAddRequest.newBuilder().setName(role).build();
            case 16 -> AuthRoleDeleteRequest.newBuilder().setRole(role).build();
            case 17, 18 -> AuthRoleGetRequest.newBuilder().setRole(role).build();
            case 19 -> revokePermission(role);
            case 20 -> oracle.hasAuthStatus() ? AuthStatusRequest.getDefaultInstance() : switchAuth();
            case 21, 22, 23, 24 -> accounts.mayGuess(user) ? login(user, anyPassword()) : login(user);
            default ->
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(permission(role))
                        .build();
        };
    }

    /// A login with the right password, if the user has one.
    AuthenticateRequest login(String user) {
        return login(user, accounts.password(user).orElse("none"));
    }

    private static AuthenticateRequest login(String user, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
    }

    private Message switchAuth() {
        if (keys.chance(25)) {
            return AuthDisableRequest.getDefaultInstance();
        }
        if (accounts.enabled() || keys.chance(20)) {
            return AuthEnableRequest.getDefaultInstance();
        }
        planned.add(grantRole(ROOT, ROOT));
        planned.add(AuthEnableRequest.getDefaultInstance());
        return addUser(ROOT);
    }

    // The fuzzer must always be able to log in as root.
    private Message addUser(String user) {
        return AuthUserAddRequest.newBuilder()
                .setName(user)
                .setPassword(newPassword())
                .setOptions(UserAddOptions.newBuilder().setNoPassword(!user.equals(ROOT) && keys.chance(15)))
                .build();
    }

    private static Message grantRole(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    private Message revokePermission(String role) {
        Permission permission = permission(role);
        return AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(permission.getKey())
                .setRangeEnd(permission.getRangeEnd())
                .build();
    }

    // See Deviation.REPEATED_PERMISSION: etcd would keep the wider of two types. So the type of a range changes only
    // for the one key that starts no other range.
    private Permission permission(String role) {
        ByteString key = keys.key();
        // etcd 3.4 accepts a range with an empty start key, but it grants nothing there.
        ByteString end = key.isEmpty() ? ByteString.EMPTY : keys.rangeEnd(50);
        var permission = Permission.newBuilder().setKey(key);
        if (key.equals(LONE_KEY)) {
            return permission.setPermTypeValue(random.nextInt(3)).build();
        }
        int fixed = role.hashCode() + Arrays.hashCode(key.concat(end).toByteArray());
        return permission
                .setRangeEnd(end)
                .setPermTypeValue(Math.floorMod(fixed, 3))
                .build();
    }

    private String newPassword() {
        return oracle.refusesLongPasswords() ? anyPassword() : FITTING.get(random.nextInt(FITTING.size()));
    }

    private String anyPassword() {
        List<String> passwords = keys.chance(20) ? TOO_LONG : FITTING;
        return passwords.get(random.nextInt(passwords.size()));
    }

    private String name(String usual) {
        return keys.chance(3) ? "" : keys.chance(5) ? ROOT : usual;
    }
}

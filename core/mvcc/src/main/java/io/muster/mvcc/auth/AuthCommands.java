package io.muster.mvcc.auth;

import static io.muster.mvcc.auth.AuthState.ROOT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.AuthDisableResponse;
import io.muster.grpc.v3.AuthEnableResponse;
import io.muster.grpc.v3.AuthRoleAddResponse;
import io.muster.grpc.v3.AuthRoleDeleteResponse;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionResponse;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionResponse;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserAddResponse;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserChangePasswordResponse;
import io.muster.grpc.v3.AuthUserDeleteResponse;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserGrantRoleResponse;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleResponse;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.Permission;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Applies one auth command. The limits are part of the log's meaning: changing one needs a cluster version.
///
/// @param rows must be dropped after a failure
/// @param isOfEtcd whether the command is from etcd's log, and must have the effect that it had there
record AuthCommands(AuthState before, AuthRows rows, boolean isOfEtcd) {
    static final int TOKENS_MAX = 20_000;
    static final int NAME_BYTES_MAX = 1024;
    static final long BYTES_MAX = 32 << 20;

    private static final V3Error NAME_TOO_LONG = new V3Error(
            V3Error.Code.INVALID_ARGUMENT,
            "etcdserver: the name is longer than " + NAME_BYTES_MAX + " bytes; choose a shorter one");
    private static final V3Error FULL = new V3Error(
            V3Error.Code.RESOURCE_EXHAUSTED,
            "etcdserver: users and roles would exceed " + (BYTES_MAX >> 20) + " MiB; delete some of them");

    Result<Message> apply(AuthCommand command) {
        return switch (command.getKindCase()) {
            case ENABLE -> enable();
            case DISABLE -> disable();
            case USER_ADD -> addUser(command.getUserAdd());
            case USER_DELETE -> deleteUser(command.getUserDelete().getName());
            case USER_CHANGE_PASSWORD -> changePassword(command.getUserChangePassword());
            case USER_GRANT_ROLE -> grantRole(command.getUserGrantRole());
            case USER_REVOKE_ROLE -> revokeRole(command.getUserRevokeRole());
            case ROLE_ADD -> addRole(command.getRoleAdd().getName());
            case ROLE_DELETE -> deleteRole(command.getRoleDelete().getRole());
            case ROLE_GRANT_PERMISSION -> grantPermission(command.getRoleGrantPermission());
            case ROLE_REVOKE_PERMISSION -> revokePermission(command.getRoleRevokePermission());
            case TOKEN_ADD -> putToken(command.getTokenAdd());
            case TOKEN_RENEW ->
                before.token(command.getTokenRenew().getDigest()) == null
                        ? V3Error.INVALID_TOKEN.result()
                        : putToken(command.getTokenRenew());
            case KIND_NOT_SET -> V3Error.INVALID_AUTH_MANAGEMENT.result();
        };
    }

    private Result<Message> enable() {
        StoredUser root = before.user(ROOT);
        if (root == null) {
            return V3Error.ROOT_USER_MISSING.result();
        }
        if (!root.getRolesList().contains(ROOT)) {
            return V3Error.ROOT_ROLE_MISSING.result();
        }
        switchTo(true, before.revision());
        return Result.of(AuthEnableResponse.getDefaultInstance());
    }

    private Result<Message> disable() {
        switchTo(false, before.revision() + 1);
        return Result.of(AuthDisableResponse.getDefaultInstance());
    }

    private void switchTo(boolean enabled, long revision) {
        if (enabled != before.enabled()) {
            rows.put(StoredAuth.newBuilder()
                    .setEnabled(enabled)
                    .setRevision(revision)
                    .build());
            before.tokens.byExpiry().forEach(rows::delete);
        }
    }

    private Result<Message> addUser(AuthUserAddRequest request) {
        if (request.getName().isEmpty()) {
            return V3Error.USER_EMPTY.result();
        }
        if (isTooLong(request.getName())) {
            return NAME_TOO_LONG.result();
        }
        if (before.user(request.getName()) != null) {
            return V3Error.USER_EXISTS.result();
        }
        return setPassword(
                StoredUser.newBuilder().setName(request.getName()).setOptions(request.getOptions()),
                request.getHashedPassword(),
                AuthUserAddResponse.getDefaultInstance());
    }

    private Result<Message> changePassword(AuthUserChangePasswordRequest request) {
        return user(request.getName())
                .flatMap(user -> setPassword(
                        user.toBuilder(),
                        request.getHashedPassword(),
                        AuthUserChangePasswordResponse.getDefaultInstance()));
    }

    private Result<Message> setPassword(StoredUser.Builder user, String hashed, Message response) {
        if (!user.getOptions().getNoPassword()) {
            try {
                user.setPassword(ByteString.copyFrom(Base64.getDecoder().decode(hashed)));
            } catch (IllegalArgumentException e) {
                return V3Error.INVALID_AUTH_MANAGEMENT.result();
            }
        }
        rows.put(user.setPasswordRevision(before.revision() + 1).build());
        return changed(response);
    }

    private Result<Message> deleteUser(String name) {
        if (isProtected(name)) {
            return V3Error.INVALID_AUTH_MANAGEMENT.result();
        }
        return user(name).flatMap(user -> {
            rows.delete(user);
            return changed(AuthUserDeleteResponse.getDefaultInstance());
        });
    }

    private Result<Message> grantRole(AuthUserGrantRoleRequest request) {
        String role = request.getRole();
        return user(request.getUser()).flatMap(user -> {
            if (!role.equals(ROOT) && before.role(role) == null) {
                return V3Error.ROLE_NOT_FOUND.result();
            }
            if (user.getRolesList().contains(role)) {
                return Result.of(AuthUserGrantRoleResponse.getDefaultInstance());
            }
            putRoles(user, Stream.concat(user.getRolesList().stream(), Stream.of(role)));
            return changed(AuthUserGrantRoleResponse.getDefaultInstance());
        });
    }

    private Result<Message> revokeRole(AuthUserRevokeRoleRequest request) {
        if (isProtected(request.getName()) && isProtected(request.getRole())) {
            return V3Error.INVALID_AUTH_MANAGEMENT.result();
        }
        return user(request.getName())
                .flatMap(user -> revoke(user, request.getRole())
                        ? changed(AuthUserRevokeRoleResponse.getDefaultInstance())
                        : V3Error.ROLE_NOT_GRANTED.result());
    }

    private boolean revoke(StoredUser user, String role) {
        boolean granted = user.getRolesList().contains(role);
        if (granted) {
            putRoles(user, user.getRolesList().stream().filter(name -> !name.equals(role)));
        }
        return granted;
    }

    private void putRoles(StoredUser user, Stream<String> roles) {
        rows.put(user.toBuilder()
                .clearRoles()
                .addAllRoles(roles.sorted(AuthState.NAME_ORDER).toList())
                .build());
    }

    private Result<Message> addRole(String name) {
        if (name.isEmpty()) {
            return V3Error.ROLE_EMPTY.result();
        }
        if (isTooLong(name)) {
            return NAME_TOO_LONG.result();
        }
        if (before.role(name) != null) {
            return V3Error.ROLE_EXISTS.result();
        }
        rows.put(StoredRole.newBuilder().setName(name).build());
        return changed(AuthRoleAddResponse.getDefaultInstance());
    }

    private Result<Message> deleteRole(String name) {
        if (isProtected(name)) {
            return V3Error.INVALID_AUTH_MANAGEMENT.result();
        }
        return role(name).flatMap(role -> {
            rows.delete(role);
            before.users.values().forEach(user -> revoke(user, name));
            return changed(AuthRoleDeleteResponse.getDefaultInstance());
        });
    }

    private Result<Message> grantPermission(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            return V3Error.PERMISSION_NOT_GIVEN.result();
        }
        Permission granted = request.getPerm();
        return role(request.getName()).flatMap(role -> {
            List<Permission> permissions = new ArrayList<>(role.getPermissionsList());
            Predicate<Permission> isSame = hasRange(granted.getKey(), granted.getRangeEnd());
            // etcd looks only at the first permission with this key, so its roles can have a range more than once.
            List<Permission> replaced = permissions.stream()
                    .filter(old -> old.getKey().equals(granted.getKey()))
                    .limit(isOfEtcd ? 1 : Long.MAX_VALUE)
                    .filter(isSame)
                    .toList();
            int index = replaced.isEmpty() ? permissions.size() : permissions.indexOf(replaced.getFirst());
            replaced.forEach(permissions::remove);
            permissions.add(index, granted);
            permissions.sort(Comparator.comparing(Permission::getKey, KeyRange.ORDER));
            rows.put(role.toBuilder()
                    .clearPermissions()
                    .addAllPermissions(permissions)
                    .build());
            return changed(AuthRoleGrantPermissionResponse.getDefaultInstance());
        });
    }

    private Result<Message> revokePermission(AuthRoleRevokePermissionRequest request) {
        return role(request.getRole()).flatMap(role -> {
            List<Permission> permissions = new ArrayList<>(role.getPermissionsList());
            if (!permissions.removeIf(hasRange(request.getKey(), request.getRangeEnd()))) {
                return V3Error.PERMISSION_NOT_GRANTED.result();
            }
            rows.put(role.toBuilder()
                    .clearPermissions()
                    .addAllPermissions(permissions)
                    .build());
            return changed(AuthRoleRevokePermissionResponse.getDefaultInstance());
        });
    }

    private static Predicate<Permission> hasRange(ByteString key, ByteString rangeEnd) {
        return permission ->
                permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd);
    }

    // Drops the expired tokens, and at the limit the one that has been idle longest.
    private Result<Message> putToken(StoredToken token) {
        rows.delete(token);
        for (StoredToken old : rows.tokens().byExpiry()) {
            if (old.getExpires() > token.getRenewed()
                    && rows.tokens().byDigest().size() < TOKENS_MAX) {
                break;
            }
            rows.delete(old);
        }
        rows.put(token);
        return Result.of(AuthenticateResponse.getDefaultInstance());
    }

    private Result<Message> changed(Message response) {
        // A new password must always fit, although its revision may take a few bytes more.
        if (!isOfEtcd && rows.state().bytes > Math.max(BYTES_MAX, before.bytes + Long.BYTES)) {
            return FULL.result();
        }
        rows.put(StoredAuth.newBuilder()
                .setEnabled(before.enabled())
                .setRevision(before.revision() + 1)
                .build());
        return Result.of(response);
    }

    private boolean isTooLong(String name) {
        return !isOfEtcd && ByteString.copyFromUtf8(name).size() > NAME_BYTES_MAX;
    }

    private boolean isProtected(String name) {
        return before.enabled() && name.equals(ROOT);
    }

    private Result<StoredUser> user(String name) {
        StoredUser user = before.user(name);
        return user == null ? V3Error.USER_NOT_FOUND.result() : Result.of(user);
    }

    private Result<StoredRole> role(String name) {
        StoredRole role = before.role(name);
        return role == null ? V3Error.ROLE_NOT_FOUND.result() : Result.of(role);
    }
}

package io.muster.offline.etcd;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.Permission;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.auth.EtcdVersionField;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// Turns v3 requests in etcd's log into commands with the same effect. Whether a request succeeds is decided when it
/// is applied, so that all members agree on the uncommitted ones too.
///
/// @param version that of the cluster, as 304 for etcd 3.4
record V3Translation(int version) {
    private static final int HASHES_BEFORE_THE_LOG = 305;
    private static final int REJECTS_EMPTY_PERMISSION_KEY = 305;
    private static final long MAX_LEASE_TTL = 9_000_000_000L;

    /// The command of an entry; none if it cannot change the v3 store.
    List<V3Command> commands(EtcdEntry entry) throws IOException {
        try {
            Optional<LoggedV3Write> request = LoggedV3Write.of(entry);
            if (request.isEmpty()) {
                return List.of();
            }
            V3Command.Builder command = V3Command.newBuilder().setEtcdVersion(EtcdVersionField.of(version));
            ProtoFields header = request.get().header();
            command.getIdentityBuilder().setUser(header.text(2)).setAuthRevision(header.number(3));
            fill(command, request.get().kind(), request.get().body());
            return isValid(command.build()) ? List.of(command.build()) : List.of();
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the v3 request in entry " + entry.index() + " is malformed", e);
        }
    }

    private void fill(V3Command.Builder command, LoggedV3Write.Kind kind, ByteString body) throws IOException {
        AuthCommand.Builder auth = AuthCommand.newBuilder();
        switch (kind) {
            case PUT -> command.getPutBuilder().mergeFrom(body);
            case DELETE_RANGE -> command.getDeleteRangeBuilder().mergeFrom(body);
            case TXN -> command.getTxnBuilder().mergeFrom(body);
            case COMPACT -> command.getCompactBuilder().mergeFrom(body);
            case ALARM -> command.getAlarmBuilder().mergeFrom(body);
            case LEASE_GRANT -> {
                LeaseGrantRequest.Builder grant =
                        command.getLeaseBuilder().getGrantBuilder().mergeFrom(body);
                grant.setTTL(Math.max(grant.getTTL(), V3Settings.DEFAULT.minLeaseTtl()));
            }
            case LEASE_REVOKE -> command.getLeaseBuilder().getRevokeBuilder().mergeFrom(body);
            case AUTH_ENABLE -> auth.getEnableBuilder().mergeFrom(body);
            case AUTH_DISABLE -> auth.getDisableBuilder().mergeFrom(body);
            case USER_ADD -> {
                AuthUserAddRequest.Builder user = auth.getUserAddBuilder().mergeFrom(body);
                user.setHashedPassword(hash(user.getPassword(), user.getHashedPassword()))
                        .clearPassword();
            }
            case USER_CHANGE_PASSWORD -> {
                AuthUserChangePasswordRequest.Builder user =
                        auth.getUserChangePasswordBuilder().mergeFrom(body);
                user.setHashedPassword(hash(user.getPassword(), user.getHashedPassword()))
                        .clearPassword();
            }
            case USER_DELETE -> auth.getUserDeleteBuilder().mergeFrom(body);
            case USER_GRANT_ROLE -> auth.getUserGrantRoleBuilder().mergeFrom(body);
            case USER_REVOKE_ROLE -> auth.getUserRevokeRoleBuilder().mergeFrom(body);
            case ROLE_ADD -> auth.getRoleAddBuilder().mergeFrom(body);
            case ROLE_DELETE -> auth.getRoleDeleteBuilder().mergeFrom(body);
            case ROLE_GRANT_PERMISSION -> auth.getRoleGrantPermissionBuilder().mergeFrom(body);
            case ROLE_REVOKE_PERMISSION -> auth.getRoleRevokePermissionBuilder().mergeFrom(body);
        }
        if (auth.getKindCase() != AuthCommand.KindCase.KIND_NOT_SET) {
            command.setAuth(auth);
        }
    }

    // etcd checks these when it applies a request, and Muster before it proposes one.
    private boolean isValid(V3Command command) {
        if (command.getLease().hasGrant()) {
            LeaseGrantRequest grant = command.getLease().getGrant();
            return grant.getID() != 0 && grant.getTTL() <= MAX_LEASE_TTL;
        }
        if (command.getAuth().hasRoleGrantPermission()) {
            Permission granted = command.getAuth().getRoleGrantPermission().getPerm();
            return !KeyRange.of(granted.getKey(), granted.getRangeEnd()).isEmpty()
                    && (!granted.getKey().isEmpty() || version < REJECTS_EMPTY_PERMISSION_KEY);
        }
        AlarmRequest alarm = command.getAlarm();
        return alarm.getAction() != AlarmRequest.AlarmAction.ACTIVATE || alarm.getAlarm() != AlarmType.NONE;
    }

    // etcd 3.3 and 3.4 log passwords in the clear.
    private String hash(String password, String hashed) {
        if (!hashed.isEmpty() || (password.isEmpty() && version >= HASHES_BEFORE_THE_LOG)) {
            return hashed;
        }
        BCrypt.Version format = BCrypt.Version.VERSION_2A;
        return Base64.getEncoder()
                .encodeToString(BCrypt.with(format, LongPasswordStrategies.truncate(format))
                        .hash(V3Settings.DEFAULT.bcryptCost(), password.getBytes(StandardCharsets.UTF_8)));
    }
}

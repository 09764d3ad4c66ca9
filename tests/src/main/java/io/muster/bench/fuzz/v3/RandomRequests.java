package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleDeleteRequest;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleListRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserGetRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserListRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.UserAddOptions;
import io.muster.grpc.v3.WatchRequest;
import java.util.Random;

/// The mix of random requests.
final class RandomRequests {
    // No lease expires during a run.
    private static final int TTL = 1_000_000;

    private final Random random;
    private final KeyRequests keys;
    private boolean alarmed;

    RandomRequests(Random random, KeyRequests keys) {
        this.random = random;
        this.keys = keys;
    }

    Message next() {
        int draw = random.nextInt(1000);
        if (draw < 1 || (alarmed && draw < 100)) {
            alarmed = !alarmed;
            var action = alarmed ? AlarmRequest.AlarmAction.ACTIVATE : AlarmRequest.AlarmAction.DEACTIVATE;
            return AlarmRequest.newBuilder()
                    .setAction(action)
                    .setMemberID(1)
                    .setAlarm(AlarmType.NOSPACE)
                    .build();
        }
        if (draw < 5) {
            return keys.compaction();
        }
        if (draw < 10) {
            return HashKVRequest.newBuilder()
                    .setRevision(keys.chance(50) ? 0 : Math.max(0, keys.revision()))
                    .build();
        }
        if (draw < 40) {
            return WatchRequest.newBuilder().setCreateRequest(keys.watch()).build();
        }
        if (draw < 120) {
            return lease();
        }
        if (draw < 170) {
            return auth();
        }
        if (draw < 220) {
            return keys.delete();
        }
        if (draw < 450) {
            return keys.put();
        }
        // etcd 3.4 ignores the alarm in nested transactions (its issue 22140), after which the stores would differ.
        return draw < 720 ? keys.range() : keys.txn(alarmed ? 0 : 3);
    }

    private Message lease() {
        long id = keys.lease();
        return switch (random.nextInt(8)) {
            case 0, 1, 2 ->
                LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(keys.chance(3) ? Long.MAX_VALUE : TTL + id)
                        .build();
            case 3 -> LeaseRevokeRequest.newBuilder().setID(id).build();
            case 4 -> LeaseKeepAliveRequest.newBuilder().setID(id).build();
            case 5 -> LeaseLeasesRequest.getDefaultInstance();
            default ->
                LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(keys.chance(70))
                        .build();
        };
    }

    // Auth stays off.
    private Message auth() {
        String user = name("user");
        String role = name("role");
        return switch (random.nextInt(16)) {
            case 0, 1 ->
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword("secret")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(keys.chance(50)))
                        .build();
            case 2 -> AuthUserDeleteRequest.newBuilder().setName(user).build();
            case 3 -> AuthUserGetRequest.newBuilder().setName(user).build();
            case 4 -> AuthUserListRequest.getDefaultInstance();
            case 5 ->
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build();
            case 6 ->
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build();
            case 7, 8 -> AuthRoleAddRequest.newBuilder().setName(role).build();
            case 9 -> AuthRoleDeleteRequest.newBuilder().setRole(role).build();
            case 10, 11 -> AuthRoleGetRequest.newBuilder().setRole(role).build();
            case 12 -> AuthRoleListRequest.getDefaultInstance();
            case 13 ->
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(keys.key())
                        .setRangeEnd(keys.rangeEnd(20))
                        .build();
            default ->
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermTypeValue(random.nextInt(3))
                                .setKey(keys.key())
                                .setRangeEnd(keys.rangeEnd(20)))
                        .build();
        };
    }

    private String name(String kind) {
        return keys.chance(3) ? "" : kind + random.nextInt(3);
    }
}

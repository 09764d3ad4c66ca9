package io.muster.api.v3.gateway;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The paths of the gateway, and their gRPC methods.
public final class GatewayPaths {
    /// The beginnings of all paths.
    static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

    private static final String TABLE = """
            kv/range etcdserverpb.KV/Range
            kv/put etcdserverpb.KV/Put
            kv/deleterange etcdserverpb.KV/DeleteRange
            kv/txn etcdserverpb.KV/Txn
            kv/compaction etcdserverpb.KV/Compact
            watch etcdserverpb.Watch/Watch
            lease/grant etcdserverpb.Lease/LeaseGrant
            lease/revoke etcdserverpb.Lease/LeaseRevoke
            lease/keepalive etcdserverpb.Lease/LeaseKeepAlive
            lease/timetolive etcdserverpb.Lease/LeaseTimeToLive
            lease/leases etcdserverpb.Lease/LeaseLeases
            kv/lease/revoke etcdserverpb.Lease/LeaseRevoke
            kv/lease/timetolive etcdserverpb.Lease/LeaseTimeToLive
            kv/lease/leases etcdserverpb.Lease/LeaseLeases
            cluster/member/add etcdserverpb.Cluster/MemberAdd
            cluster/member/remove etcdserverpb.Cluster/MemberRemove
            cluster/member/update etcdserverpb.Cluster/MemberUpdate
            cluster/member/list etcdserverpb.Cluster/MemberList
            cluster/member/promote etcdserverpb.Cluster/MemberPromote
            maintenance/alarm etcdserverpb.Maintenance/Alarm
            maintenance/status etcdserverpb.Maintenance/Status
            maintenance/defragment etcdserverpb.Maintenance/Defragment
            maintenance/hash etcdserverpb.Maintenance/Hash
            maintenance/hashkv etcdserverpb.Maintenance/HashKV
            maintenance/snapshot etcdserverpb.Maintenance/Snapshot
            maintenance/transfer-leadership etcdserverpb.Maintenance/MoveLeader
            maintenance/downgrade etcdserverpb.Maintenance/Downgrade
            auth/enable etcdserverpb.Auth/AuthEnable
            auth/disable etcdserverpb.Auth/AuthDisable
            auth/status etcdserverpb.Auth/AuthStatus
            auth/authenticate etcdserverpb.Auth/Authenticate
            auth/user/add etcdserverpb.Auth/UserAdd
            auth/user/get etcdserverpb.Auth/UserGet
            auth/user/list etcdserverpb.Auth/UserList
            auth/user/delete etcdserverpb.Auth/UserDelete
            auth/user/changepw etcdserverpb.Auth/UserChangePassword
            auth/user/grant etcdserverpb.Auth/UserGrantRole
            auth/user/revoke etcdserverpb.Auth/UserRevokeRole
            auth/role/add etcdserverpb.Auth/RoleAdd
            auth/role/get etcdserverpb.Auth/RoleGet
            auth/role/list etcdserverpb.Auth/RoleList
            auth/role/delete etcdserverpb.Auth/RoleDelete
            auth/role/grant etcdserverpb.Auth/RoleGrantPermission
            auth/role/revoke etcdserverpb.Auth/RoleRevokePermission
            lock/lock v3lockpb.Lock/Lock
            lock/unlock v3lockpb.Lock/Unlock
            election/campaign v3electionpb.Election/Campaign
            election/proclaim v3electionpb.Election/Proclaim
            election/leader v3electionpb.Election/Leader
            election/observe v3electionpb.Election/Observe
            election/resign v3electionpb.Election/Resign
            """;

    private static final Set<String> READS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.KV/RangeStream",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch",
            "etcdserverpb.Watch/Watch",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Cluster/MemberList",
            "etcdserverpb.Maintenance/Status",
            "etcdserverpb.Auth/AuthStatus",
            "etcdserverpb.Auth/Authenticate",
            "v3electionpb.Election/Leader",
            "v3electionpb.Election/Observe");

    private static final Map<String, String> METHODS = methods();

    private GatewayPaths() {}

    /// Whether a decoded path belongs to the gateway, even if no method has it.
    public static boolean contains(String path) {
        return path.startsWith("/v3") && PREFIXES.stream().anyMatch(path::startsWith);
    }

    /// Whether a path is one that a client needs for reading, and that changes no data.
    public static boolean isRead(String path) {
        String method = method(path);
        return method != null && isReadMethod(method);
    }

    /// The same for a gRPC method, which need not have a path.
    public static boolean isReadMethod(String method) {
        return READS.contains(method);
    }

    /// The gRPC method of a decoded path.
    public static @Nullable String method(String path) {
        return METHODS.get(path);
    }

    private static Map<String, String> methods() {
        Map<String, String> methods = new HashMap<>();
        for (String line : TABLE.split("\n", -1)) {
            int space = line.indexOf(' ');
            for (String prefix : space < 0 ? List.<String>of() : PREFIXES) {
                methods.put(prefix.concat(line.substring(0, space)), line.substring(space + 1));
            }
        }
        return methods;
    }
}

package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.grpc.v3.AlarmResponse;
import io.muster.grpc.v3.AuthDisableResponse;
import io.muster.grpc.v3.AuthEnableResponse;
import io.muster.grpc.v3.AuthRoleAddResponse;
import io.muster.grpc.v3.AuthRoleDeleteResponse;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.AuthRoleGrantPermissionResponse;
import io.muster.grpc.v3.AuthRoleListResponse;
import io.muster.grpc.v3.AuthRoleRevokePermissionResponse;
import io.muster.grpc.v3.AuthStatusResponse;
import io.muster.grpc.v3.AuthUserAddResponse;
import io.muster.grpc.v3.AuthUserChangePasswordResponse;
import io.muster.grpc.v3.AuthUserDeleteResponse;
import io.muster.grpc.v3.AuthUserGetResponse;
import io.muster.grpc.v3.AuthUserGrantRoleResponse;
import io.muster.grpc.v3.AuthUserListResponse;
import io.muster.grpc.v3.AuthUserRevokeRoleResponse;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DefragmentResponse;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.DowngradeResponse;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.HashResponse;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.MemberAddResponse;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.MemberPromoteResponse;
import io.muster.grpc.v3.MemberRemoveResponse;
import io.muster.grpc.v3.MemberUpdateResponse;
import io.muster.grpc.v3.MoveLeaderResponse;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RangeStreamResponse;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.grpc.v3.StatusResponse;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchResponse;

/// The method that takes a request. Matching by name loads the classes of that method only, which shortens the start of
/// a command.
///
/// @param response an instance of the response type
/// @param streamsRequests whether further requests may follow the first
record RequestMethod(String path, Message response, boolean streamsRequests) {
    /// The method for a stream of responses.
    static RequestMethod ofStream(Message request) {
        return request.getClass().getSimpleName().equals("RangeRequest")
                ? single("KV/RangeStream", RangeStreamResponse.getDefaultInstance())
                : of(request);
    }

    static RequestMethod of(Message request) {
        String name = request.getClass().getSimpleName();
        return switch (name) {
            case "RangeRequest" -> single("KV/Range", RangeResponse.getDefaultInstance());
            case "PutRequest" -> single("KV/Put", PutResponse.getDefaultInstance());
            case "DeleteRangeRequest" -> single("KV/DeleteRange", DeleteRangeResponse.getDefaultInstance());
            case "TxnRequest" -> single("KV/Txn", TxnResponse.getDefaultInstance());
            case "CompactionRequest" -> single("KV/Compact", CompactionResponse.getDefaultInstance());
            case "WatchRequest" -> bidirectional("Watch/Watch", WatchResponse.getDefaultInstance());
            case "LeaseGrantRequest" -> single("Lease/LeaseGrant", LeaseGrantResponse.getDefaultInstance());
            case "LeaseRevokeRequest" -> single("Lease/LeaseRevoke", LeaseRevokeResponse.getDefaultInstance());
            case "LeaseKeepAliveRequest" ->
                bidirectional("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance());
            case "LeaseTimeToLiveRequest" ->
                single("Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.getDefaultInstance());
            case "LeaseLeasesRequest" -> single("Lease/LeaseLeases", LeaseLeasesResponse.getDefaultInstance());
            case "MemberAddRequest" -> single("Cluster/MemberAdd", MemberAddResponse.getDefaultInstance());
            case "MemberRemoveRequest" -> single("Cluster/MemberRemove", MemberRemoveResponse.getDefaultInstance());
            case "MemberUpdateRequest" -> single("Cluster/MemberUpdate", MemberUpdateResponse.getDefaultInstance());
            case "MemberListRequest" -> single("Cluster/MemberList", MemberListResponse.getDefaultInstance());
            case "MemberPromoteRequest" -> single("Cluster/MemberPromote", MemberPromoteResponse.getDefaultInstance());
            case "AlarmRequest" -> single("Maintenance/Alarm", AlarmResponse.getDefaultInstance());
            case "StatusRequest" -> single("Maintenance/Status", StatusResponse.getDefaultInstance());
            case "DefragmentRequest" -> single("Maintenance/Defragment", DefragmentResponse.getDefaultInstance());
            case "HashRequest" -> single("Maintenance/Hash", HashResponse.getDefaultInstance());
            case "HashKVRequest" -> single("Maintenance/HashKV", HashKVResponse.getDefaultInstance());
            case "SnapshotRequest" -> single("Maintenance/Snapshot", SnapshotResponse.getDefaultInstance());
            case "MoveLeaderRequest" -> single("Maintenance/MoveLeader", MoveLeaderResponse.getDefaultInstance());
            case "DowngradeRequest" -> single("Maintenance/Downgrade", DowngradeResponse.getDefaultInstance());
            case "AuthEnableRequest" -> single("Auth/AuthEnable", AuthEnableResponse.getDefaultInstance());
            case "AuthDisableRequest" -> single("Auth/AuthDisable", AuthDisableResponse.getDefaultInstance());
            case "AuthStatusRequest" -> single("Auth/AuthStatus", AuthStatusResponse.getDefaultInstance());
            case "AuthenticateRequest" -> single("Auth/Authenticate", AuthenticateResponse.getDefaultInstance());
            case "AuthUserAddRequest" -> single("Auth/UserAdd", AuthUserAddResponse.getDefaultInstance());
            case "AuthUserGetRequest" -> single("Auth/UserGet", AuthUserGetResponse.getDefaultInstance());
            case "AuthUserListRequest" -> single("Auth/UserList", AuthUserListResponse.getDefaultInstance());
            case "AuthUserDeleteRequest" -> single("Auth/UserDelete", AuthUserDeleteResponse.getDefaultInstance());
            case "AuthUserChangePasswordRequest" ->
                single("Auth/UserChangePassword", AuthUserChangePasswordResponse.getDefaultInstance());
            case "AuthUserGrantRoleRequest" ->
                single("Auth/UserGrantRole", AuthUserGrantRoleResponse.getDefaultInstance());
            case "AuthUserRevokeRoleRequest" ->
                single("Auth/UserRevokeRole", AuthUserRevokeRoleResponse.getDefaultInstance());
            case "AuthRoleAddRequest" -> single("Auth/RoleAdd", AuthRoleAddResponse.getDefaultInstance());
            case "AuthRoleGetRequest" -> single("Auth/RoleGet", AuthRoleGetResponse.getDefaultInstance());
            case "AuthRoleListRequest" -> single("Auth/RoleList", AuthRoleListResponse.getDefaultInstance());
            case "AuthRoleDeleteRequest" -> single("Auth/RoleDelete", AuthRoleDeleteResponse.getDefaultInstance());
            case "AuthRoleGrantPermissionRequest" ->
                single("Auth/RoleGrantPermission", AuthRoleGrantPermissionResponse.getDefaultInstance());
            case "AuthRoleRevokePermissionRequest" ->
                single("Auth/RoleRevokePermission", AuthRoleRevokePermissionResponse.getDefaultInstance());
            default -> throw new IllegalArgumentException("no method takes a " + name);
        };
    }

    private static RequestMethod single(String name, Message response) {
        return new RequestMethod("/etcdserverpb.".concat(name), response, false);
    }

    private static RequestMethod bidirectional(String name, Message response) {
        return new RequestMethod("/etcdserverpb.".concat(name), response, true);
    }
}

package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.ClusterGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.WatchGrpc;

/// Finds the method that takes a request. Matching by name loads the classes of that method only, which shortens the
/// start of a command.
final class RequestMethods {
    private RequestMethods() {}

    @SuppressWarnings("unchecked") // all generated methods take and return messages
    static MethodDescriptor<Message, Message> of(Message request) {
        return (MethodDescriptor<Message, Message>) named(request.getClass().getSimpleName());
    }

    private static MethodDescriptor<?, ?> named(String request) {
        return switch (request) {
            case "RangeRequest" -> KVGrpc.getRangeMethod();
            case "PutRequest" -> KVGrpc.getPutMethod();
            case "DeleteRangeRequest" -> KVGrpc.getDeleteRangeMethod();
            case "TxnRequest" -> KVGrpc.getTxnMethod();
            case "CompactionRequest" -> KVGrpc.getCompactMethod();
            case "WatchRequest" -> WatchGrpc.getWatchMethod();
            case "LeaseGrantRequest" -> LeaseGrpc.getLeaseGrantMethod();
            case "LeaseRevokeRequest" -> LeaseGrpc.getLeaseRevokeMethod();
            case "LeaseKeepAliveRequest" -> LeaseGrpc.getLeaseKeepAliveMethod();
            case "LeaseTimeToLiveRequest" -> LeaseGrpc.getLeaseTimeToLiveMethod();
            case "LeaseLeasesRequest" -> LeaseGrpc.getLeaseLeasesMethod();
            case "MemberAddRequest" -> ClusterGrpc.getMemberAddMethod();
            case "MemberRemoveRequest" -> ClusterGrpc.getMemberRemoveMethod();
            case "MemberUpdateRequest" -> ClusterGrpc.getMemberUpdateMethod();
            case "MemberListRequest" -> ClusterGrpc.getMemberListMethod();
            case "MemberPromoteRequest" -> ClusterGrpc.getMemberPromoteMethod();
            case "AlarmRequest" -> MaintenanceGrpc.getAlarmMethod();
            case "StatusRequest" -> MaintenanceGrpc.getStatusMethod();
            case "DefragmentRequest" -> MaintenanceGrpc.getDefragmentMethod();
            case "HashRequest" -> MaintenanceGrpc.getHashMethod();
            case "HashKVRequest" -> MaintenanceGrpc.getHashKVMethod();
            case "SnapshotRequest" -> MaintenanceGrpc.getSnapshotMethod();
            case "MoveLeaderRequest" -> MaintenanceGrpc.getMoveLeaderMethod();
            case "DowngradeRequest" -> MaintenanceGrpc.getDowngradeMethod();
            case "AuthEnableRequest" -> AuthGrpc.getAuthEnableMethod();
            case "AuthDisableRequest" -> AuthGrpc.getAuthDisableMethod();
            case "AuthStatusRequest" -> AuthGrpc.getAuthStatusMethod();
            case "AuthenticateRequest" -> AuthGrpc.getAuthenticateMethod();
            case "AuthUserAddRequest" -> AuthGrpc.getUserAddMethod();
            case "AuthUserGetRequest" -> AuthGrpc.getUserGetMethod();
            case "AuthUserListRequest" -> AuthGrpc.getUserListMethod();
            case "AuthUserDeleteRequest" -> AuthGrpc.getUserDeleteMethod();
            case "AuthUserChangePasswordRequest" -> AuthGrpc.getUserChangePasswordMethod();
            case "AuthUserGrantRoleRequest" -> AuthGrpc.getUserGrantRoleMethod();
            case "AuthUserRevokeRoleRequest" -> AuthGrpc.getUserRevokeRoleMethod();
            case "AuthRoleAddRequest" -> AuthGrpc.getRoleAddMethod();
            case "AuthRoleGetRequest" -> AuthGrpc.getRoleGetMethod();
            case "AuthRoleListRequest" -> AuthGrpc.getRoleListMethod();
            case "AuthRoleDeleteRequest" -> AuthGrpc.getRoleDeleteMethod();
            case "AuthRoleGrantPermissionRequest" -> AuthGrpc.getRoleGrantPermissionMethod();
            case "AuthRoleRevokePermissionRequest" -> AuthGrpc.getRoleRevokePermissionMethod();
            default -> throw new IllegalArgumentException("no method takes a " + request);
        };
    }
}

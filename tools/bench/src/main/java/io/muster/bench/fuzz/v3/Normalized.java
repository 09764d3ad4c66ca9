package io.muster.bench.fuzz.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseStatus;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.Member;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.StatusResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.util.Comparator;
import java.util.List;

/// Replies without what may differ between two servers: IDs, terms, tokens, sizes, the time left, and the order
/// of sets.
final class Normalized {
    private Normalized() {}

    static V3Channel.Reply of(Message request, V3Channel.Reply reply, Oracle oracle) {
        return reply instanceof V3Channel.Reply.Response(Message message)
                ? new V3Channel.Reply.Response(
                        of(oracle.omitsLeaseWithKeysOnly() ? withoutLeases(request, message) : message, oracle))
                : reply;
    }

    /// The revision in a response's header; 0 for none.
    static long revision(V3Channel.Reply reply) {
        return reply instanceof V3Channel.Reply.Response(Message message)
                ? header(message).getRevision()
                : 0;
    }

    private static Message of(Message response, Oracle oracle) {
        Message.Builder builder =
                switch (response) {
                    case LeaseTimeToLiveResponse lease ->
                        lease.toBuilder()
                                .setTTL(Long.signum(lease.getTTL()))
                                .clearKeys()
                                .addAllKeys(lease.getKeysList().stream()
                                        .sorted(ByteString.unsignedLexicographicalComparator())
                                        .toList());
                    case LeaseLeasesResponse list ->
                        list.toBuilder()
                                .clearLeases()
                                .addAllLeases(list.getLeasesList().stream()
                                        .sorted(Comparator.comparingLong(LeaseStatus::getID))
                                        .toList());
                    case AuthRoleGetResponse role ->
                        role.toBuilder().clearPerm().addAllPerm(sorted(role.getPermList()));
                    case AuthenticateResponse login -> login.toBuilder().clearToken();
                    case StatusResponse status -> StatusResponse.newBuilder().setIsLearner(status.getIsLearner());
                    case MemberListResponse list ->
                        list.toBuilder()
                                .clearMembers()
                                .addAllMembers(list.getMembersList().stream()
                                        .map(member -> Member.newBuilder()
                                                .setName(member.getName())
                                                .build())
                                        .toList());
                    case HashKVResponse hash
                    when !oracle.hasHashRevision() -> hash.toBuilder().clearHashRevision();
                    default -> response.toBuilder();
                };
        ResponseHeader header = header(response);
        ResponseHeader.Builder presence = header.toBuilder()
                .setClusterId(header.getClusterId() == 0 ? 0 : 1)
                .setMemberId(header.getMemberId() == 0 ? 0 : 1)
                .setRaftTerm(header.getRaftTerm() == 0 ? 0 : 1);
        return builder.setField(response.getDescriptorForType().findFieldByName("header"), presence.build())
                .build();
    }

    // Above 12 permissions, etcd's sort shuffles those with the same start key.
    private static List<Permission> sorted(List<Permission> permissions) {
        List<ByteString> keys = permissions.stream().map(Permission::getKey).toList();
        return permissions.stream()
                .sorted(Comparator.<Permission>comparingInt(permission -> keys.indexOf(permission.getKey()))
                        .thenComparing(Permission::getRangeEnd, ByteString.unsignedLexicographicalComparator()))
                .toList();
    }

    private static Message withoutLeases(Message request, Message response) {
        if (request instanceof RangeRequest range && response instanceof RangeResponse found) {
            RangeResponse.Builder builder = found.toBuilder();
            clearLeases(range, builder);
            return builder.build();
        }
        if (request instanceof TxnRequest txn && response instanceof TxnResponse results) {
            TxnResponse.Builder builder = results.toBuilder();
            clearLeases(txn, builder);
            return builder.build();
        }
        return response;
    }

    private static void clearLeases(RangeRequest request, RangeResponse.Builder response) {
        if (request.getKeysOnly()) {
            response.getKvsBuilderList().forEach(KeyValue.Builder::clearLease);
        }
    }

    private static void clearLeases(TxnRequest request, TxnResponse.Builder response) {
        List<RequestOp> ops = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        for (int i = 0; i < Math.min(ops.size(), response.getResponsesCount()); i++) {
            ResponseOp.Builder result = response.getResponsesBuilder(i);
            if (result.hasResponseRange()) {
                clearLeases(ops.get(i).getRequestRange(), result.getResponseRangeBuilder());
            } else if (result.hasResponseTxn()) {
                clearLeases(ops.get(i).getRequestTxn(), result.getResponseTxnBuilder());
            }
        }
    }

    private static ResponseHeader header(Message response) {
        return (ResponseHeader)
                response.getField(response.getDescriptorForType().findFieldByName("header"));
    }
}

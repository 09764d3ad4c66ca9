package io.muster.api.v3.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.common.bytes.Utf8;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.CampaignResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.LockResponse;
import io.muster.grpc.v3.MemberAddResponse;
import io.muster.grpc.v3.ProclaimRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResignRequest;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.UnlockRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.mvcc.api.Outline;
import io.muster.traffic.audit.AuditEvent;
import io.muster.traffic.audit.KeyInterval;
import io.muster.traffic.audit.KeyUse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Copies what the audit log may show of a v3 call. Only the fields that are named here get there.
final class CallDescriptions {
    private static final Set<String> TEXTS = Set.of(
            "name",
            "user",
            "role",
            "key",
            "range_end",
            "permType",
            "no_password",
            "peerURLs",
            "isLearner",
            "revision",
            "action",
            "alarm",
            "version");
    private static final Set<String> MEMBER_IDS = Set.of("ID", "memberID", "targetID");

    private CallDescriptions() {}

    /// The request without a value that it may hold while it waits for other clients.
    static Message withoutValue(Message request) {
        return request instanceof CampaignRequest campaign
                ? campaign.toBuilder().clearValue().build()
                : request;
    }

    /// @param response null if there is none
    static void describe(Message request, @Nullable Outline<?> response, AuditEvent event) {
        Message head = response == null ? null : response.head();
        switch (request) {
            case PutRequest put ->
                event.add(leased(KeyUse.PUT, key(put.getKey()), put.getLease(), put.getIgnoreLease()));
            case DeleteRangeRequest delete -> {
                KeyUse use = new KeyUse(KeyUse.DELETE, range(delete.getKey(), delete.getRangeEnd()));
                event.add(head instanceof DeleteRangeResponse done ? use.withDeleted(done.getDeleted()) : use);
            }
            case RangeRequest get -> event.add(new KeyUse(KeyUse.READ, range(get.getKey(), get.getRangeEnd())));
            case TxnRequest txn -> {
                txn(txn, response, event);
                if (head instanceof TxnResponse done) {
                    event.detail("branch", done.getSucceeded() ? "success" : "failure");
                }
            }
            case WatchRequest watch ->
                event.add(new KeyUse(
                        KeyUse.READ,
                        range(
                                watch.getCreateRequest().getKey(),
                                watch.getCreateRequest().getRangeEnd())));
            case LeaseGrantRequest grant -> {
                LeaseGrantResponse granted = head instanceof LeaseGrantResponse done ? done : null;
                lease(granted == null ? grant.getID() : granted.getID(), event);
                event.detail("ttl", Long.toString(granted == null ? grant.getTTL() : granted.getTTL()));
            }
            case LeaseRevokeRequest revoke -> lease(revoke.getID(), event);
            case LeaseKeepAliveRequest renewal -> lease(renewal.getID(), event);
            case LeaseTimeToLiveRequest question -> lease(question.getID(), event);
            case LockRequest lock ->
                event.add(queued(lock.getName(), lock.getLease(), head instanceof LockResponse r ? r.getKey() : null));
            case CampaignRequest campaign ->
                event.add(queued(
                        campaign.getName(),
                        campaign.getLease(),
                        head instanceof CampaignResponse won ? won.getLeader().getKey() : null));
            case UnlockRequest unlock -> event.add(new KeyUse(KeyUse.DELETE, key(unlock.getKey())));
            case ResignRequest resign ->
                event.add(new KeyUse(KeyUse.DELETE, key(resign.getLeader().getKey())));
            case ProclaimRequest proclaim ->
                event.add(leased(KeyUse.PUT, key(proclaim.getLeader().getKey()), 0, true));
            case AuthenticateRequest login ->
                event.detail(head == null ? AuditEvent.CLAIMED_USER : "name", login.getName());
            default -> fields(request, event);
        }
        if (head instanceof MemberAddResponse added) {
            event.detail("ID", Long.toHexString(added.getMember().getID()));
        }
        if (head != null) {
            event.revision(revision(head));
        }
    }

    // With a response, the branch that ran. Without one, both.
    private static void txn(TxnRequest txn, @Nullable Outline<?> response, AuditEvent event) {
        if (response != null && response.head() instanceof TxnResponse done) {
            List<RequestOp> branch = done.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
            for (int i = 0; i < branch.size(); i++) {
                operation(branch.get(i), part(response, done, i), event);
            }
        } else {
            txn.getSuccessList().forEach(op -> operation(op, null, event));
            txn.getFailureList().forEach(op -> operation(op, null, event));
        }
        // A comparison tells the client about its key, and may be the reason for a denial.
        if (response == null || event.isRead()) {
            txn.getCompareList()
                    .forEach(test -> event.add(new KeyUse(KeyUse.READ, range(test.getKey(), test.getRangeEnd()))));
        }
    }

    private static void operation(RequestOp op, @Nullable Outline<?> response, AuditEvent event) {
        switch (op.getRequestCase()) {
            case REQUEST_PUT -> describe(op.getRequestPut(), null, event);
            case REQUEST_RANGE -> describe(op.getRequestRange(), null, event);
            case REQUEST_DELETE_RANGE -> describe(op.getRequestDeleteRange(), response, event);
            case REQUEST_TXN -> txn(op.getRequestTxn(), response, event);
            case REQUEST_NOT_SET -> {}
        }
    }

    // A large response has its parts in the outline, and a small one in the message.
    private static @Nullable Outline<?> part(Outline<?> response, TxnResponse head, int i) {
        if (response instanceof Outline.Nested<?> nested
                && i < nested.children().size()) {
            Outline<?> op = nested.children().get(i);
            return op instanceof Outline.Nested<?> wrapper ? wrapper.children().getFirst() : unwrap(op.head());
        }
        return i < head.getResponsesCount() ? unwrap(head.getResponses(i)) : null;
    }

    private static @Nullable Outline<?> unwrap(Message response) {
        return switch (response) {
            case ResponseOp op when op.hasResponseTxn() -> new Outline.Whole<>(op.getResponseTxn());
            case ResponseOp op when op.hasResponseDeleteRange() -> new Outline.Whole<>(op.getResponseDeleteRange());
            default -> null;
        };
    }

    // The key of a lock or an election is `NAME/LEASE`. Without a lease, the member grants one.
    private static KeyUse queued(ByteString name, long lease, @Nullable ByteString granted) {
        ByteString prefix = name.concat(ByteString.copyFromUtf8("/"));
        if (granted != null) {
            long id = Long.parseLong(granted.substring(prefix.size()).toStringUtf8(), 16);
            return leased(KeyUse.PUT, key(granted), id, false);
        }
        if (lease == 0) {
            KeyInterval queue = KeyInterval.ofPrefix(prefix.toByteArray());
            return new KeyUse(KeyUse.PUT, queue).within(queue);
        }
        return leased(KeyUse.PUT, key(prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16)))), lease, false);
    }

    private static void fields(Message request, AuditEvent event) {
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            Object value = request.getField(field);
            String name = field.getName();
            if (value instanceof Message inner) {
                fields(inner, event);
            } else if (MEMBER_IDS.contains(name) && value instanceof Long id) {
                event.detail(name, Long.toHexString(id));
            } else if (TEXTS.contains(name)) {
                for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                    String text = each instanceof ByteString bytes ? Utf8.decode(bytes.toByteArray()) : each.toString();
                    if (!text.isEmpty()) {
                        event.detail(name, text);
                    }
                }
            }
        }
    }

    // Reflection is too slow for the frequent responses.
    private static long revision(Message response) {
        return switch (response) {
            case PutResponse put -> put.getHeader().getRevision();
            case TxnResponse txn -> txn.getHeader().getRevision();
            case RangeResponse range -> range.getHeader().getRevision();
            default -> {
                FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
                yield field != null && response.getField(field) instanceof ResponseHeader header
                        ? header.getRevision()
                        : 0;
            }
        };
    }

    private static KeyUse leased(String action, KeyInterval key, long lease, boolean keepsLease) {
        return new KeyUse(action, key)
                .withLease(keepsLease ? KeyUse.SAME_LEASE : lease == 0 ? "" : AuditEvent.leaseId(lease));
    }

    private static void lease(long id, AuditEvent event) {
        event.detail(AuditEvent.LEASE, AuditEvent.leaseId(id));
    }

    private static KeyInterval key(ByteString key) {
        return KeyInterval.ofKey(key.toByteArray());
    }

    private static KeyInterval range(ByteString key, ByteString end) {
        return KeyInterval.ofRange(key.toByteArray(), end.toByteArray());
    }
}

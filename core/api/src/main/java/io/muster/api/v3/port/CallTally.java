package io.muster.api.v3.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.api.clients.Senders;
import io.muster.api.v3.call.V3Method;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.traffic.Sender;
import io.muster.traffic.inventory.TrackedClient;
import io.muster.traffic.inventory.TrackedConnection;
import org.jspecify.annotations.Nullable;

/// Enters one v3 call in the inventory of clients, once its user is known or it has failed. Thread-safe.
final class CallTally {
    private static final int KEY_BYTES = 128;

    private final TrackedConnection connection;
    private final RemoteClient remote;
    private boolean lasting;

    // Guarded by this.
    private @Nullable TrackedClient client;
    private @Nullable Message early;
    private int watches;
    private boolean ended;

    CallTally(TrackedConnection connection, RemoteClient remote) {
        this.connection = connection;
        this.remote = remote;
    }

    /// Call before the call is dispatched.
    void begin(V3Method<?, ?> method) {
        lasting = PortCalls.mayWait(method);
        // Anybody may open a watch stream. Its user is known by its first response.
        if (!(method.request() instanceof WatchRequest)) {
            remote.onIdentified(this::identified);
        }
    }

    // A stream delivers its next message only after the call has been admitted.
    synchronized void received(Message request) {
        if (client == null && early == null) {
            early = request;
        } else {
            count(client(), request);
        }
    }

    private synchronized void identified() {
        var _ = client();
    }

    synchronized void sent(Outline<?> response) {
        TrackedClient known = client();
        known.sent(response.size());
        if (!ended && response.head() instanceof WatchResponse watch && watch.getCreated() != watch.getCanceled()) {
            int change = watch.getCreated() ? 1 : -Math.min(1, watches);
            watches += change;
            known.watches(change);
        }
    }

    synchronized void end() {
        TrackedClient known = client();
        ended = true;
        if (lasting) {
            known.watches(-watches);
            known.release();
        }
    }

    private TrackedClient client() {
        TrackedClient known = client;
        if (known == null) {
            Sender sender = remote.sender();
            // Muster's proxy opens a connection for each of its gRPC clients.
            known = connection.client(sender, !remote.viaGateway() || !Senders.isForwarded(sender));
            client = known;
            if (lasting) {
                known.hold();
            }
            if (early != null) {
                count(known, early);
                early = null;
            }
        }
        return known;
    }

    private static void count(TrackedClient client, Message request) {
        client.request(request, request.getSerializedSize(), CallTally::keyText);
    }

    private static String keyText(Message request) {
        ByteString key = key(request);
        return key.substring(0, Math.min(key.size(), KEY_BYTES)).toStringUtf8();
    }

    private static ByteString key(Message request) {
        return switch (request) {
            case PutRequest put -> put.getKey();
            case RangeRequest range -> range.getKey();
            case DeleteRangeRequest delete -> delete.getKey();
            case WatchRequest watch -> watch.getCreateRequest().getKey();
            case LockRequest lock -> lock.getName();
            case CampaignRequest campaign -> campaign.getName();
            case TxnRequest txn
            when txn.getCompareCount() > 0 -> txn.getCompare(0).getKey();
            case TxnRequest txn when txn.getSuccessCount() > 0 -> key(txn.getSuccess(0));
            case RequestOp op when op.hasRequestPut() -> op.getRequestPut().getKey();
            case RequestOp op when op.hasRequestRange() -> op.getRequestRange().getKey();
            case RequestOp op -> op.getRequestDeleteRange().getKey();
            default -> ByteString.EMPTY;
        };
    }
}

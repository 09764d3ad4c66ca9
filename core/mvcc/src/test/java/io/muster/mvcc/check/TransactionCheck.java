package io.muster.mvcc.check;

import com.google.protobuf.Message;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.V3Error;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Strict serializability of the calls with a response: each fits the model at its revision, and that revision is
/// not older than any that a client had seen before the call. Each rejection needs a reason.
final class TransactionCheck {
    private final EventLog log;
    private final RealTime time;
    private final Compactions compactions;
    private final LeaseCheck leases;
    private final Consumer<String> violations;
    private final Set<Long> written = new HashSet<>();

    TransactionCheck(
            EventLog log, RealTime time, Compactions compactions, LeaseCheck leases, Consumer<String> violations) {
        this.log = log;
        this.time = time;
        this.compactions = compactions;
        this.leases = leases;
        this.violations = violations;
    }

    /// The revisions of the acknowledged writes so far.
    Set<Long> written() {
        return written;
    }

    void check(ClientCall call) {
        V3Error rejection = call.rejection();
        if (rejection != null && !isJustified(call, rejection)) {
            violations.accept("a rejection has no reason: " + call);
        }
        RequestOp request = call.operation();
        Message response = call.response();
        if (request != null && response != null) {
            check(call, request, withoutHeaders(response));
        }
    }

    private void check(ClientCall call, RequestOp request, ResponseOp response) {
        boolean wrote = hasWritten(response);
        long before = wrote ? call.revision() - 1 : call.revision();
        long seen = time.newestBefore(call.invoked());
        if (call.isLinearizable() && before < seen) {
            violations.accept("a response is stale: a client had seen revision " + seen + " before " + call);
        }
        if (wrote && !written.add(call.revision())) {
            violations.accept("two writes have one revision: " + call);
        }
        long past = request.getRequestRange().getRevision();
        if (call.isLinearizable() && past > 0 && past < compactions.atLeast(call.invoked())) {
            violations.accept("a compacted revision was read: " + call);
        }
        // A member may lag behind the state with which the log begins.
        if (before < log.base() || call.revision() > log.last()) {
            return;
        }
        Model.Outcome expected = Model.run(request, log, before);
        if (!expected.response().equals(response)) {
            violations.accept("a response does not fit its revision: " + call + " instead of "
                    + ClientCall.text(expected.response()));
        } else if (wrote && !expected.events().equals(log.eventsAt(call.revision()))) {
            violations.accept("an acknowledged write is lost: " + call + ", but that revision has "
                    + ClientCall.text(log.eventsAt(call.revision())));
        }
    }

    private boolean isJustified(ClientCall call, V3Error error) {
        if (error.equals(V3Error.COMPACTED)) {
            // A compaction or a hash at the compaction revision fails too.
            long limit = Math.max(log.base(), compactions.atMost(call.returned())) + (call.operation() == null ? 1 : 0);
            return namedRevisions(call).anyMatch(revision -> revision < limit);
        }
        if (error.equals(V3Error.FUTURE_REVISION)) {
            long known = call.isLinearizable() ? time.newestBefore(call.invoked()) : 0;
            return namedRevisions(call).anyMatch(revision -> revision > known);
        }
        return error.equals(V3Error.LEASE_NOT_FOUND) && namedLeases(call).anyMatch(id -> leases.mayBeMissing(id, call));
    }

    private static Stream<Long> namedRevisions(ClientCall call) {
        return switch (call.request()) {
            case CompactionRequest compaction -> Stream.of(compaction.getRevision());
            case HashKVRequest hash -> Stream.of(hash.getRevision());
            default ->
                call.leaves().map(leaf -> leaf.getRequestRange().getRevision()).filter(revision -> revision > 0);
        };
    }

    private static Stream<Long> namedLeases(ClientCall call) {
        return call.request() instanceof LeaseRevokeRequest revocation
                ? Stream.of(revocation.getID())
                : call.leaves().map(leaf -> leaf.getRequestPut().getLease()).filter(id -> id != 0);
    }

    private static boolean hasWritten(ResponseOp response) {
        return response.hasResponsePut()
                || response.getResponseDeleteRange().getDeleted() > 0
                || response.getResponseTxn().getResponsesList().stream().anyMatch(TransactionCheck::hasWritten);
    }

    private static ResponseOp withoutHeaders(Message response) {
        ResponseOp.Builder bare = ResponseOp.newBuilder();
        switch (response) {
            case RangeResponse range -> bare.setResponseRange(range.toBuilder().clearHeader());
            case PutResponse put -> bare.setResponsePut(put.toBuilder().clearHeader());
            case DeleteRangeResponse delete ->
                bare.setResponseDeleteRange(delete.toBuilder().clearHeader());
            case TxnResponse txn -> {
                TxnResponse.Builder parts = bare.getResponseTxnBuilder().setSucceeded(txn.getSucceeded());
                for (ResponseOp part : txn.getResponsesList()) {
                    part.getAllFields().values().forEach(only -> parts.addResponses(withoutHeaders((Message) only)));
                }
            }
            default -> throw new IllegalArgumentException("not a response about keys: " + response);
        }
        return bare.build();
    }
}

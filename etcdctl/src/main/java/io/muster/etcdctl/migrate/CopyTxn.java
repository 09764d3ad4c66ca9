package io.muster.etcdctl.migrate;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.grpc.Code;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// The transaction that writes a whole copy. It applies only while no key of its range has been put since the range was
/// read, so it can be repeated after a lost response.
final class CopyTxn {
    // --max-txn-ops limits the sum of the widths of nested transactions. Five levels hold a million keys within 80.
    private static final int WIDTH = 16;
    private static final int ATTEMPTS = 3;

    private final V3Calls v3;
    private final V3Range range;
    private final List<PutRequest> puts;
    private final List<RequestOp> ops;

    sealed interface Outcome {
        record Applied(long revision) implements Outcome {}

        /// Not applied, because a v3 key was written or a lease expired meanwhile. A new attempt may succeed.
        record Overtaken(String reason) implements Outcome {}

        record Rejected(String reason) implements Outcome {}

        record Unknown(String reason) implements Outcome {}
    }

    CopyTxn(V3Calls v3, V3Range range, List<PutRequest> puts, List<ByteString> deletes) {
        this.v3 = v3;
        this.range = range;
        this.puts = puts;
        List<RequestOp> flat = new ArrayList<>();
        puts.forEach(put -> flat.add(RequestOp.newBuilder().setRequestPut(put).build()));
        deletes.forEach(key -> flat.add(delete(key)));
        this.ops = flat;
    }

    /// Has the member check its limits and the permissions, on a request of the same size and shape whose condition
    /// never holds. It has deletes in place of puts, because even a put that is not run can raise the NOSPACE
    /// alarm.
    void rehearse() throws CommandFailure {
        TxnRequest never = request(
                -1,
                ops.stream()
                        .map(op ->
                                op.hasRequestPut() ? delete(op.getRequestPut().getKey()) : op)
                        .toList());
        int padding = Math.max(0, request().getSerializedSize() - never.getSerializedSize());
        TxnRequest padded = never.toBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(range.start())
                        .setTarget(Compare.CompareTarget.VALUE)
                        .setValue(ByteString.copyFrom(new byte[padding])))
                .build();
        if (v3.call(padded) instanceof Reply.Failed failed) {
            throw Report.unchanged(explain(failed));
        }
    }

    Outcome commit() {
        TxnRequest request = request();
        String lost = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            switch (v3.call(request)) {
                case Reply.Response(var message) -> {
                    TxnResponse response = (TxnResponse) message;
                    if (response.getSucceeded()) {
                        return new Outcome.Applied(response.getHeader().getRevision());
                    }
                    return lost == null
                            ? new Outcome.Overtaken("other clients keep writing these keys in v3; stop them")
                            : findEarlierAttempt(lost);
                }
                case Reply.Failed failed -> {
                    // Leases are checked after the condition, so no earlier attempt was applied, and none can be.
                    if (failed.code() == Code.NOT_FOUND) {
                        return new Outcome.Overtaken("leases keep expiring before their keys are written");
                    }
                    if (lost == null && isRejection(failed)) {
                        return new Outcome.Rejected(explain(failed));
                    }
                    lost = failed.text();
                }
            }
        }
        return new Outcome.Unknown(String.valueOf(lost));
    }

    private Outcome findEarlierAttempt(String lost) {
        Reply reply = v3.call(RangeRequest.newBuilder()
                .setKey(range.start())
                .setRangeEnd(range.end())
                .setMinModRevision(range.revision() + 1)
                .build());
        if (reply instanceof Reply.Response(RangeResponse written)) {
            Set<PutRequest> found = written.getKvsList().stream()
                    .map(kv -> put(kv.getKey(), kv.getValue(), kv.getLease()))
                    .collect(Collectors.toSet());
            if (found.containsAll(puts)) {
                return new Outcome.Applied(written.getKvsList().stream()
                        .filter(kv -> kv.getKey().equals(puts.getFirst().getKey()))
                        .findFirst()
                        .orElseThrow()
                        .getModRevision());
            }
        }
        return new Outcome.Unknown(lost);
    }

    static PutRequest put(ByteString key, ByteString value, long lease) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(value)
                .setLease(lease)
                .build();
    }

    private static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }

    private TxnRequest request() {
        return request(range.revision() + 1, ops);
    }

    private TxnRequest request(long modRevisionBelow, List<RequestOp> success) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(range.start())
                        .setRangeEnd(range.end())
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.LESS)
                        .setModRevision(modRevisionBelow))
                .addAllSuccess(nested(success))
                .build();
    }

    private static List<RequestOp> nested(List<RequestOp> ops) {
        return ops.size() <= WIDTH
                ? ops
                : nested(ops.stream()
                        .gather(Gatherers.windowFixed(WIDTH))
                        .map(group -> RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(group))
                                .build())
                        .toList());
    }

    // A member that lacks the memory for a response reports an error for a write that it has applied.
    private static boolean isRejection(Reply.Failed failed) {
        return !failed.outcomeUnknown() && !failed.text().contains("request was executed");
    }

    private String explain(Reply.Failed failed) {
        String text = failed.text();
        if (text.contains("request is too large") || text.contains("larger than max")) {
            return "the copy is one request of " + request().getSerializedSize()
                    + " bytes, which exceeds the members' --max-request-bytes (1.5 MiB by default);"
                    + " raise that, or migrate one subdirectory at a time";
        }
        return text.contains("too many operations")
                ? text + "; raise the members' --max-txn-ops to its default, 128"
                : "cannot write the v3 keys: " + text;
    }
}

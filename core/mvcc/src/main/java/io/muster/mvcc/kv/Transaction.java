package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.Leases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Runs one transaction. As in etcd, all comparisons and checks, nested ones included, see the keys as they were before
/// it.
public final class Transaction {
    private static final Version ABSENT = new Version(ByteString.EMPTY, 0, 0, 0, 0, 0, 0);
    private static final V3Error NOT_READ_ONLY =
            new V3Error(V3Error.Code.INTERNAL, "etcdserver: a read-only txn request has a put or a delete");

    private final Keys before;
    private final @Nullable KeyWriter writer;
    private final @Nullable RangeCounts counts;
    private final ResponseMemory memory;
    private final Queue<Boolean> outcomes = new ArrayDeque<>();
    private final List<RequestOp> chosen = new ArrayList<>();

    private Transaction(Keys before, @Nullable KeyWriter writer, @Nullable RangeCounts counts, ResponseMemory memory) {
        this.before = before;
        this.writer = writer;
        this.counts = counts;
        this.memory = memory;
    }

    public static Result<TxnResponse> read(Keys keys, TxnRequest request, ResponseMemory memory, RangeCounts counts) {
        return new Transaction(keys, null, counts, memory).run(request);
    }

    /// After a failure, the caller must discard the writer's changes.
    public static Result<TxnResponse> write(KeyWriter writer, TxnRequest request, ResponseMemory memory) {
        return new Transaction(writer.keys(), writer, null, memory).run(request);
    }

    /// Like [#read], but the keys of its ranges are read while the response is sent.
    public static Result<Outline<TxnResponse>> outline(Keys keys, TxnRequest request, RangeOutlines ranges) {
        var transaction = new Transaction(keys, null, null, ResponseMemory.UNLIMITED);
        V3Error error = transaction.prepare(request);
        return error != null
                ? error.result()
                : transaction
                        .outline(request, ranges)
                        .map(outline -> outline.withHead(outline.head().toBuilder()
                                .setHeader(keys.header())
                                .build()));
    }

    private @Nullable V3Error prepare(TxnRequest request) {
        choose(request);
        V3Error error = checkPuts();
        return error == null ? checkRanges() : error;
    }

    private Result<Outline<TxnResponse>> outline(TxnRequest request, RangeOutlines ranges) {
        boolean succeeded = outcomes.remove();
        List<Outline<ResponseOp>> responses = new ArrayList<>();
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            Result<? extends Outline<?>> result =
                    switch (op.getRequestCase()) {
                        case REQUEST_RANGE -> ranges.outline(before, op.getRequestRange());
                        case REQUEST_TXN -> outline(op.getRequestTxn(), ranges);
                        case REQUEST_PUT, REQUEST_DELETE_RANGE -> NOT_READ_ONLY.result();
                        case REQUEST_NOT_SET -> V3Error.KEY_NOT_FOUND.result();
                    };
            int field =
                    op.hasRequestTxn() ? ResponseOp.RESPONSE_TXN_FIELD_NUMBER : ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
            if (result.map(child ->
                            responses.add(new Outline.Nested<>(ResponseOp.getDefaultInstance(), field, List.of(child))))
                    instanceof Result.Failed<?> failed) {
                return failed.error().result();
            }
        }
        TxnResponse head = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(succeeded)
                .build();
        return Result.of(new Outline.Nested<>(head, TxnResponse.RESPONSES_FIELD_NUMBER, responses));
    }

    private Result<TxnResponse> run(TxnRequest request) {
        V3Error error = prepare(request);
        if (error != null) {
            return error.result();
        }
        return execute(request)
                .map(response -> response.setHeader(keys().header()).build());
    }

    private Keys keys() {
        return writer == null ? before : writer.keys();
    }

    private void choose(TxnRequest request) {
        boolean succeeded = true;
        for (int i = 0; succeeded && i < request.getCompareCount(); i++) {
            succeeded = holds(request.getCompare(i));
        }
        outcomes.add(succeeded);
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            if (op.hasRequestTxn()) {
                choose(op.getRequestTxn());
            } else {
                chosen.add(op);
            }
        }
    }

    private boolean holds(Compare compare) {
        KeyRange range = KeyRange.of(compare.getKey(), compare.getRangeEnd());
        try (KeyCursor cursor = before.scan(range, before.totals().revision())) {
            if (!cursor.next()) {
                return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, ABSENT);
            }
            do {
                if (!holds(compare, cursor.version())) {
                    return false;
                }
            } while (cursor.next());
            return true;
        }
    }

    private boolean holds(Compare compare, Version version) {
        int order =
                switch (compare.getTarget()) {
                    case VERSION -> Long.compare(version.number(), compare.getVersion());
                    case CREATE -> Long.compare(version.create(), compare.getCreateRevision());
                    case MOD -> Long.compare(version.mod(), compare.getModRevision());
                    case LEASE -> Long.compare(version.lease(), compare.getLease());
                    case VALUE -> KeyRange.ORDER.compare(before.value(version), compare.getValue());
                    case UNRECOGNIZED -> 0;
                };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }

    private @Nullable V3Error checkPuts() {
        for (RequestOp op : chosen) {
            PutRequest put = op.getRequestPut();
            if ((put.getIgnoreValue() || put.getIgnoreLease()) && before.newest(put.getKey()) == null) {
                return V3Error.KEY_NOT_FOUND;
            }
            if (put.getLease() != 0 && !Leases.exists(before.tables(), put.getLease())) {
                return V3Error.LEASE_NOT_FOUND;
            }
        }
        return null;
    }

    private @Nullable V3Error checkRanges() {
        for (RequestOp op : chosen) {
            long revision = op.getRequestRange().getRevision();
            if (revision > before.totals().revision()) {
                return V3Error.FUTURE_REVISION;
            }
            if (revision != 0 && revision < before.totals().compactRevision()) {
                return V3Error.COMPACTED;
            }
        }
        return null;
    }

    private Result<TxnResponse.Builder> execute(TxnRequest request) {
        boolean succeeded = outcomes.remove();
        TxnResponse.Builder response = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(succeeded);
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            V3Error error = memory.grow(Version.heapBytes(ByteString.EMPTY));
            // The applier keeps the outcome of each operation, whatever else it omits.
            if (error != null && (writer == null || !error.equals(ResponseMemory.FULL))) {
                return error.result();
            }
            if (execute(op).map(response::addResponses) instanceof Result.Failed<?> failed) {
                return failed.error().result();
            }
        }
        return Result.of(response);
    }

    private Result<RangeResponse> range(RangeRequest request) {
        Result<RangeResponse> result = RangeQuery.run(keys(), request, memory, counts);
        return writer != null && result instanceof Result.Failed<RangeResponse> failed && writer.omits(failed.error())
                ? Result.of(
                        RangeResponse.newBuilder().setHeader(keys().header()).build())
                : result;
    }

    private Result<ResponseOp.Builder> execute(RequestOp op) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE -> range(op.getRequestRange()).map(response::setResponseRange);
            case REQUEST_PUT ->
                writer == null
                        ? NOT_READ_ONLY.result()
                        : writer.put(op.getRequestPut(), memory).map(response::setResponsePut);
            case REQUEST_DELETE_RANGE ->
                writer == null
                        ? NOT_READ_ONLY.result()
                        : writer.deleteRange(op.getRequestDeleteRange(), memory).map(response::setResponseDeleteRange);
            case REQUEST_TXN -> execute(op.getRequestTxn()).map(response::setResponseTxn);
            case REQUEST_NOT_SET -> V3Error.KEY_NOT_FOUND.result();
        };
    }
}

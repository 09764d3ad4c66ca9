package io.muster.mvcc.kv;

import com.google.protobuf.Message;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Completes the response of a write from the history. The applier leaves out previous values and the keys of ranges
/// that are large, so only the member whose client waits reads them, and only while it sends them.
public final class WriteOutline {
    private final Keys keys;
    private final RangeOutlines ranges;
    /// The command's own revision, or the newest one if it changed nothing.
    private final long revision;
    /// The changes of the operations so far.
    private int changes;

    private WriteOutline(Keys keys, RangeOutlines ranges, long revision) {
        this.keys = keys;
        this.ranges = ranges;
        this.revision = revision;
    }

    /// The outline of the whole response.
    ///
    /// @param keys right after the command's entry, before anything more is purged
    /// @param response the incomplete one
    public static Outline<?> of(Keys keys, RangeOutlines ranges, V3Command command, Message response) {
        return switch (response) {
            case PutResponse put ->
                new WriteOutline(keys, ranges, put.getHeader().getRevision()).put(command.getPut(), put);
            case DeleteRangeResponse delete ->
                new WriteOutline(keys, ranges, delete.getHeader().getRevision())
                        .delete(command.getDeleteRange(), delete);
            case TxnResponse txn ->
                new WriteOutline(keys, ranges, txn.getHeader().getRevision()).txn(command.getTxn(), txn);
            default -> new Outline.Whole<>(response);
        };
    }

    private Outline<PutResponse> put(PutRequest request, PutResponse response) {
        int change = changes++;
        if (!request.getPrevKv()) {
            return new Outline.Whole<>(response);
        }
        var replaced = new Replaced(keys, revision, change, changes, true);
        int field = PutResponse.PREV_KV_FIELD_NUMBER;
        return Outline.listed(response.toBuilder().clearPrevKv().build(), field, replaced.bytes(field), replaced);
    }

    private Outline<DeleteRangeResponse> delete(DeleteRangeRequest request, DeleteRangeResponse response) {
        int first = changes;
        changes += Math.toIntExact(response.getDeleted());
        if (!request.getPrevKv() || first == changes) {
            return new Outline.Whole<>(response);
        }
        var deleted = new Replaced(keys, revision, first, changes, false);
        int field = DeleteRangeResponse.PREV_KVS_FIELD_NUMBER;
        return Outline.listed(response.toBuilder().clearPrevKvs().build(), field, deleted.bytes(field), deleted);
    }

    // A range sees the changes of the operations before it.
    private Outline<RangeResponse> range(RangeRequest request, RangeResponse response) {
        Selection selection = request.getRevision() > 0
                ? new Selection(keys, request, request.getRevision(), 0)
                : changes == 0
                        ? new Selection(keys, request, response.getHeader().getRevision(), 0)
                        : new Selection(keys, request, revision - 1, changes);
        Outline<RangeResponse> outline = ranges.outline(selection);
        return outline.withHead(
                outline.head().toBuilder().setHeader(response.getHeader()).build());
    }

    private Outline<TxnResponse> txn(TxnRequest request, TxnResponse response) {
        List<RequestOp> ops = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        List<Outline<ResponseOp>> outlines = new ArrayList<>();
        for (ResponseOp done : response.getResponsesList()) {
            RequestOp op = ops.get(outlines.size());
            Outline<?> outline =
                    switch (done.getResponseCase()) {
                        case RESPONSE_RANGE -> range(op.getRequestRange(), done.getResponseRange());
                        case RESPONSE_PUT -> put(op.getRequestPut(), done.getResponsePut());
                        case RESPONSE_DELETE_RANGE -> delete(op.getRequestDeleteRange(), done.getResponseDeleteRange());
                        case RESPONSE_TXN -> txn(op.getRequestTxn(), done.getResponseTxn());
                        case RESPONSE_NOT_SET -> throw new IllegalStateException("an operation has no response");
                    };
            outlines.add(new Outline.Nested<>(
                    ResponseOp.getDefaultInstance(), done.getResponseCase().getNumber(), List.of(outline)));
        }
        return new Outline.Nested<>(
                response.toBuilder().clearResponses().build(), TxnResponse.RESPONSES_FIELD_NUMBER, outlines);
    }

    /// The versions that the changes from `first` up to, but without, `end` have ended.
    private record Replaced(Keys keys, long revision, int first, int end, boolean byPut) implements Parts {
        long bytes(int field) {
            long[] bytes = {0};
            visit(version -> {
                bytes[0] += Outline.elementBytes(field, version.encodedBytes(true));
                return true;
            });
            return bytes[0];
        }

        @Override
        public Result<Next> read(ResponseMemory memory) {
            List<Version> versions = new ArrayList<>();
            long[] bytes = {0};
            visit(version -> {
                versions.add(version);
                bytes[0] += version.heapBytes(true);
                return bytes[0] < BYTES;
            });
            V3Error refusal = memory.grow(bytes[0]);
            if (refusal != null) {
                return refusal.result();
            }
            var values = versions.stream().map(keys::load).toList();
            // A part needs a repeated field, and `kvs` has the number and type of a put's `prev_kv`.
            Message part = byPut
                    ? RangeResponse.newBuilder().addAllKvs(values).build()
                    : DeleteRangeResponse.newBuilder().addAllPrevKvs(values).build();
            int next = first + versions.size();
            return Result.of(
                    new Next(new Part(part), next == end ? null : new Replaced(keys, revision, next, end, byPut)));
        }

        private void visit(Predicate<Version> visitor) {
            try (Cursor rows = keys.changes(revision, first, revision)) {
                for (int change = first; change < end && rows.next(); change++) {
                    Version ended = Change.read(rows).before();
                    if (!(byPut && ended == null) && !visitor.test(Objects.requireNonNull(ended))) {
                        return;
                    }
                }
            }
        }
    }
}

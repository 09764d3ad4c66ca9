package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.Result;

/// Writes what a v3 form asks for, in a transaction that compares the revision that its visitor has seen.
final class V3FormWrites {
    /// The key has another revision. The page of the key explains what happened.
    static final FormAnswer.Refused CONFLICT =
            new FormAnswer.Refused(409, "Another client changed this key. Nothing was saved.");

    private V3FormWrites() {}

    /// Waits for the members.
    static FormAnswer carryOut(PageFields form, V3Visit visit) {
        Result<FormAnswer> answer = V3Links.key(form).flatMap(key -> V3Links.revision(form, "revision")
                .flatMap(seen -> operation(form, key, seen).map(op -> ifUnchanged(key, seen, op)))
                .flatMap(txn -> visit.call("etcdserverpb.KV/Txn", txn, TxnResponse.class))
                .map(response -> response.getSucceeded() ? new FormAnswer.Done(V3Links.toKey(key)) : CONFLICT));
        return switch (answer) {
            case Result.Ok<FormAnswer> ok -> ok.value();
            case Result.Failed<FormAnswer> failed -> V3Refusal.ofWrite(failed.error());
        };
    }

    static boolean isDeletion(PageFields form) {
        return form.get("action").equals("delete");
    }

    private static Result<RequestOp.Builder> operation(PageFields form, ByteString key, long seen) {
        if (isDeletion(form) && seen > 0) {
            return Result.of(RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
        }
        if (!form.get("action").equals("save")) {
            return V3Links.invalid("The form must save a key, or delete one at a given revision.");
        }
        // A put without ignore_lease would detach the key from its lease.
        return V3Form.bytes(form).map(value -> RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setIgnoreLease(seen > 0)));
    }

    private static TxnRequest ifUnchanged(ByteString key, long seen, RequestOp.Builder operation) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(seen))
                .addSuccess(operation)
                .build();
    }
}

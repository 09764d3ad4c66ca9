package io.muster.api.v3.recipes;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;

/// The requests for a queue of keys `NAME/LEASE`. The key with the lowest create revision holds the lock, or leads.
final class QueueKeys {
    private QueueKeys() {}

    static ByteString key(ByteString name, long lease) {
        return name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
    }

    /// Reads the head of the queue.
    static RangeRequest.Builder first(ByteString name) {
        return RangeRequest.newBuilder()
                .setKey(name.concat(ByteString.copyFromUtf8("/")))
                .setRangeEnd(name.concat(ByteString.copyFromUtf8("0")))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(1);
    }

    /// Adds a key unless it exists. The last response is that key. If the key existed, the head of the queue comes
    /// before it. A new key finds its place by a later read, because sorting a long queue would hold up all writes.
    ///
    /// @param update whether an existing key gets the value
    static TxnRequest enqueue(ByteString name, long lease, ByteString value, boolean update) {
        ByteString key = key(name, lease);
        RequestOp put = put(key, value, lease);
        TxnRequest.Builder txn = ifCreatedAt(key, 0).addSuccess(put);
        if (update) {
            Compare.Builder differs = Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setResult(Compare.CompareResult.NOT_EQUAL)
                    .setValue(value);
            txn.addFailure(RequestOp.newBuilder()
                    .setRequestTxn(TxnRequest.newBuilder().addCompare(differs).addSuccess(put)));
        }
        RequestOp own = keys(RangeRequest.newBuilder().setKey(key));
        return txn.addSuccess(own).addFailure(keys(first(name))).addFailure(own).build();
    }

    /// Reads the key just ahead in the queue. It does not succeed if the own key is gone.
    static TxnRequest predecessor(ByteString name, ByteString key, long createRevision) {
        return ifCreatedAt(key, createRevision)
                .addSuccess(keys(first(name)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setMaxCreateRevision(createRevision - 1)))
                .build();
    }

    static TxnRequest update(ByteString key, long createRevision, ByteString value, long lease) {
        return ifCreatedAt(key, createRevision)
                .addSuccess(put(key, value, lease))
                .build();
    }

    static TxnRequest dequeue(ByteString key, long createRevision) {
        return ifCreatedAt(key, createRevision)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .build();
    }

    private static TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(revision));
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    private static RequestOp keys(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range.setKeysOnly(true)).build();
    }
}

package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.lease.Leases;

/// Whether etcd allowed a request in its log, with auth enabled.
///
/// Its files do not name the patch release, so these are the most lenient checks of a minor version: a write that
/// etcd acknowledged must never be rejected.
///
/// @param isCurrent whether no user or role has changed since the user's token was checked
record EtcdRights(KeyRights keys, boolean isRoot, boolean isCurrent, int version, TableReader tables) {
    private static final int ROOT_SKIPS_LEASE_KEYS = 304;

    boolean allow(V3Command command) {
        return switch (command.getKindCase()) {
            case PUT -> allow(command.getPut());
            case DELETE_RANGE -> allow(command.getDeleteRange());
            case TXN -> allow(command.getTxn());
            case LEASE -> mayWriteKeysOf(command.getLease().getRevoke().getID());
            case AUTH -> isRoot;
            case COMPACT, ALARM, KIND_NOT_SET -> true;
        };
    }

    private boolean allow(PutRequest put) {
        return mayWrite(put.getKey(), ByteString.EMPTY)
                && mayWriteKeysOf(put.getLease())
                && (!put.getPrevKv() || mayRead(put.getKey(), ByteString.EMPTY));
    }

    private boolean allow(DeleteRangeRequest delete) {
        return mayWrite(delete.getKey(), delete.getRangeEnd())
                && (!delete.getPrevKv() || mayRead(delete.getKey(), delete.getRangeEnd()));
    }

    private boolean allow(TxnRequest txn) {
        return txn.getCompareList().stream().allMatch(compare -> mayRead(compare.getKey(), compare.getRangeEnd()))
                && txn.getSuccessList().stream().allMatch(this::allow)
                && txn.getFailureList().stream().allMatch(this::allow);
    }

    // etcd checked neither nested transactions, nor the lease and prev_kv of a put.
    private boolean allow(RequestOp op) {
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE ->
                mayRead(op.getRequestRange().getKey(), op.getRequestRange().getRangeEnd());
            case REQUEST_PUT -> mayWrite(op.getRequestPut().getKey(), ByteString.EMPTY);
            case REQUEST_DELETE_RANGE -> allow(op.getRequestDeleteRange());
            case REQUEST_TXN, REQUEST_NOT_SET -> true;
        };
    }

    private boolean mayWriteKeysOf(long lease) {
        return lease == 0
                || (isRoot && (isCurrent || version >= ROOT_SKIPS_LEASE_KEYS))
                || Leases.everyChunk(
                        tables, lease, chunk -> chunk.stream().allMatch(key -> mayWrite(key, ByteString.EMPTY)));
    }

    private boolean mayRead(ByteString key, ByteString end) {
        return isCurrent && (isRoot || keys.mayRead(KeyRange.of(key, end)));
    }

    private boolean mayWrite(ByteString key, ByteString end) {
        return isCurrent && (isRoot || keys.mayWrite(KeyRange.of(key, end)));
    }
}

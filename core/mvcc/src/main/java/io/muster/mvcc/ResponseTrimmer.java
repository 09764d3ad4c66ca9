package io.muster.mvcc;

import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;

/// Removes what only a response needs from a request in etcd's log, so that the limit on responses cannot reject a
/// write that etcd accepted.
final class ResponseTrimmer {
    private ResponseTrimmer() {}

    static V3Command trim(V3Command command) {
        V3Command.Builder trimmed = command.toBuilder();
        switch (command.getKindCase()) {
            case PUT -> trimmed.getPutBuilder().clearPrevKv();
            case DELETE_RANGE -> trimmed.getDeleteRangeBuilder().clearPrevKv();
            case TXN -> trim(trimmed.getTxnBuilder());
            default -> {}
        }
        return trimmed.build();
    }

    private static void trim(TxnRequest.Builder txn) {
        txn.getSuccessBuilderList().forEach(ResponseTrimmer::trim);
        txn.getFailureBuilderList().forEach(ResponseTrimmer::trim);
    }

    private static void trim(RequestOp.Builder op) {
        switch (op.getRequestCase()) {
            case REQUEST_PUT -> op.getRequestPutBuilder().clearPrevKv();
            case REQUEST_DELETE_RANGE -> op.getRequestDeleteRangeBuilder().clearPrevKv();
            case REQUEST_TXN -> trim(op.getRequestTxnBuilder());
            // Its revision can still fail the transaction.
            case REQUEST_RANGE ->
                op.setRequestRange(RangeRequest.newBuilder()
                        .setKey(op.getRequestRange().getKey())
                        .setRevision(op.getRequestRange().getRevision())
                        .setCountOnly(true));
            case REQUEST_NOT_SET -> {}
        }
    }
}

package io.muster.mvcc.kv;

import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import java.util.List;

/// How much a command may add to the store. As in etcd, a transaction costs as much as its larger branch.
public final class Quota {
    private Quota() {}

    /// 0 for a command that is allowed on a full store.
    public static long cost(V3Command command) {
        return switch (command.getKindCase()) {
            case PUT -> cost(command.getPut());
            case TXN -> cost(command.getTxn(), command.getEtcdVersion() == 0);
            case LEASE -> command.getLease().hasGrant() ? Version.OVERHEAD : 0;
            default -> 0;
        };
    }

    private static long cost(PutRequest put) {
        return (long) Version.OVERHEAD + put.getKey().size() + put.getValue().size();
    }

    // etcd does not count nested transactions.
    private static long cost(TxnRequest txn, boolean nested) {
        return Math.max(cost(txn.getSuccessList(), nested), cost(txn.getFailureList(), nested));
    }

    private static long cost(List<RequestOp> ops, boolean nested) {
        long sum = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                sum += cost(op.getRequestPut());
            } else if (nested && op.hasRequestTxn()) {
                sum += cost(op.getRequestTxn(), true);
            }
        }
        return sum;
    }
}

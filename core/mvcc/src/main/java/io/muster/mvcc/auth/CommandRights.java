package io.muster.mvcc.auth;

import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.lease.Leases;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Whether a user without the root role may run one command. What is not listed here needs that role.
final class CommandRights {
    private final KeyRights keys;
    private final TableReader tables;
    private final Set<Long> checkedLeases = new TreeSet<>();

    CommandRights(KeyRights keys, TableReader tables) {
        this.keys = keys;
        this.tables = tables;
    }

    boolean allow(V3Command command) {
        return switch (command.getKindCase()) {
            case PUT -> allow(command.getPut());
            case DELETE_RANGE -> allow(command.getDeleteRange());
            case TXN -> allow(command.getTxn());
            case LEASE -> allow(command.getLease());
            case ALARM -> command.getAlarm().getAction() == AlarmRequest.AlarmAction.GET;
            default -> false;
        };
    }

    // As in etcd, both branches count, whichever would run.
    private boolean allow(TxnRequest txn) {
        for (Compare compare : txn.getCompareList()) {
            if (!keys.mayRead(KeyRange.of(compare.getKey(), compare.getRangeEnd()))) {
                return false;
            }
        }
        return allow(txn.getSuccessList()) && allow(txn.getFailureList());
    }

    private boolean allow(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!allow(op)) {
                return false;
            }
        }
        return true;
    }

    private boolean allow(RequestOp op) {
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE -> allow(op.getRequestRange());
            case REQUEST_PUT -> allow(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> allow(op.getRequestDeleteRange());
            case REQUEST_TXN -> allow(op.getRequestTxn());
            case REQUEST_NOT_SET -> true;
        };
    }

    private boolean allow(RangeRequest range) {
        return keys.mayRead(KeyRange.of(range.getKey(), range.getRangeEnd()));
    }

    // A foreign key in a lease would keep the lease's owner from revoking it.
    private boolean allow(PutRequest put) {
        KeyRange key = KeyRange.single(put.getKey());
        return keys.mayWrite(key) && (!put.getPrevKv() || keys.mayRead(key)) && mayWriteKeysOf(put.getLease());
    }

    private boolean allow(DeleteRangeRequest delete) {
        KeyRange range = KeyRange.of(delete.getKey(), delete.getRangeEnd());
        return keys.mayWrite(range) && (!delete.getPrevKv() || keys.mayRead(range));
    }

    private boolean allow(LeaseCommand lease) {
        return switch (lease.getKindCase()) {
            case GRANT -> true;
            case REVOKE -> mayWriteKeysOf(lease.getRevoke().getID());
            case KEEP_ALIVE -> mayWriteKeysOf(lease.getKeepAlive().getID());
            default -> false;
        };
    }

    private boolean mayWriteKeysOf(long lease) {
        return lease == 0
                || !checkedLeases.add(lease)
                || Leases.everyChunk(
                        tables, lease, chunk -> chunk.stream().allMatch(key -> keys.mayWrite(KeyRange.single(key))));
    }
}

package io.muster.api.v3.kv;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnResponse;

/// etcd's counters of operations. They count those of this member's clients.
final class KvMeters {
    final Counter ranges;
    final Counter puts;
    final Counter deletes;
    private final Counter txns;

    KvMeters(MeterRegistry registry) {
        ranges = counter(registry, "range");
        puts = counter(registry, "put");
        deletes = counter(registry, "delete");
        txns = counter(registry, "txn");
    }

    /// Counts a transaction and the operations that it ran.
    void count(TxnResponse txn) {
        txns.increment();
        for (ResponseOp op : txn.getResponsesList()) {
            switch (op.getResponseCase()) {
                case RESPONSE_RANGE -> ranges.increment();
                case RESPONSE_PUT -> puts.increment();
                case RESPONSE_DELETE_RANGE -> deletes.increment();
                case RESPONSE_TXN -> count(op.getResponseTxn());
                case RESPONSE_NOT_SET -> {}
            }
        }
    }

    private static Counter counter(MeterRegistry registry, String operation) {
        return Counter.builder("etcd.mvcc." + operation)
                .description("v3 " + operation + " operations of this member's clients")
                .register(registry);
    }
}

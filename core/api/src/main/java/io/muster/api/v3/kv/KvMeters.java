package io.muster.api.v3.kv;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnResponse;
import io.muster.host.process.DurationHistogram;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// etcd's counters of operations. They count those of this member's clients.
final class KvMeters {
    final Counter ranges;
    final Counter puts;
    final Counter deletes;
    private final Counter txns;
    private final Timer readRanges;
    private final Timer failedRanges;

    KvMeters(MeterRegistry registry) {
        ranges = counter(registry, "range");
        puts = counter(registry, "put");
        deletes = counter(registry, "delete");
        txns = counter(registry, "txn");
        readRanges = rangeTimer(registry, true);
        failedRanges = rangeTimer(registry, false);
    }

    /// Records the time that the store took for a range.
    void rangeRead(Result<?> result, long nanos) {
        (result instanceof Result.Ok ? readRanges : failedRanges).record(nanos, TimeUnit.NANOSECONDS);
    }

    /// Counts a transaction and the operations that it ran.
    void count(Outline<?> outline) {
        switch (outline.head()) {
            case TxnResponse txn -> count(txn);
            case RangeResponse _ -> ranges.increment();
            case PutResponse _ -> puts.increment();
            case DeleteRangeResponse _ -> deletes.increment();
            default -> {}
        }
        if (outline instanceof Outline.Nested<?> nested) {
            nested.children().forEach(this::count);
        }
    }

    private void count(TxnResponse txn) {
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

    private static Timer rangeTimer(MeterRegistry registry, boolean success) {
        return DurationHistogram.histogram(
                        "etcd_server_range_duration",
                        "Time to read a range that is not cached.",
                        Duration.ofNanos(100_000),
                        20)
                .tag("success", String.valueOf(success))
                .register(registry);
    }

    private static Counter counter(MeterRegistry registry, String operation) {
        return Counter.builder("etcd.mvcc." + operation)
                .description("v3 " + operation + " operations of this member's clients")
                .register(registry);
    }
}

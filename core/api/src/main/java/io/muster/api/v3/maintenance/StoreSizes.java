package io.muster.api.v3.maintenance;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.api.v3.call.V3Context;
import io.muster.host.process.ProcessMeters;

/// The size of the v3 store in etcd's terms, for `Status` and the metrics. Clients divide these numbers by each other,
/// so none is 0, and the size in use is never above the total.
record StoreSizes(V3Context context) implements MeterBinder {
    private static final long EMPTY_BYTES = 4096;

    /// The size that counts against the quota.
    long inUse() {
        return Math.max(context.log().state().logicalBytes(), EMPTY_BYTES);
    }

    /// The size on disk, unless compression or unflushed writes make it the smaller one.
    long total() {
        return Math.max(context.log().diskBytes(), inUse());
    }

    /// The quota or, without one, the size at which the disk is full.
    long limit() {
        long quota = context.settings().quotaBytes();
        long total = total();
        return quota > 0 ? quota : total + Math.clamp(context.member().disk().freeBytes(), 0, Long.MAX_VALUE - total);
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        ProcessMeters.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the v3 store.", this::total, meters);
        ProcessMeters.gauge(
                "etcd_debugging_mvcc_db_total_size_in_bytes",
                "Size of the v3 store, under its name before etcd 3.4.",
                this::total,
                meters);
        ProcessMeters.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Size of the v3 data that counts against the quota.",
                this::inUse,
                meters);
        ProcessMeters.gauge(
                "etcd_server_quota_backend_bytes",
                "The quota or, without one, the size at which the disk is full.",
                this::limit,
                meters);
    }
}

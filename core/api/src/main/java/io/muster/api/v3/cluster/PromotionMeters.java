package io.muster.api.v3.cluster;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.host.process.ProcessMeters;
import io.muster.mvcc.api.Result;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Counts promotions. The meters are gauges, because a counter's name would end in `_total`, unlike etcd's.
final class PromotionMeters {
    private final MeterRegistry meters;
    private final AtomicLong successes = new AtomicLong();
    private final Map<String, AtomicLong> failures = new ConcurrentHashMap<>();

    PromotionMeters(MeterRegistry meters) {
        this.meters = meters;
        ProcessMeters.gauge(
                "etcd_server_learner_promote_successes",
                "Learners promoted through this member.",
                successes::get,
                meters);
    }

    void count(Result<?> promotion) {
        AtomicLong count = promotion instanceof Result.Failed<?> failed
                ? failures.computeIfAbsent(failed.error().text(), this::register)
                : successes;
        count.incrementAndGet();
    }

    private AtomicLong register(String reason) {
        AtomicLong count = new AtomicLong();
        Gauge.builder("etcd_server_learner_promote_failures", count, AtomicLong::get)
                .description("Promotions through this member that failed.")
                .tag("Reason", reason)
                .register(meters);
        return count;
    }
}

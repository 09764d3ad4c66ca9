package io.muster.api.v2;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.muster.host.process.ProcessMeters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The results of health checks, under etcd's names.
final class HealthMeters {
    private final MeterRegistry meters;
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Map<Tags, AtomicLong> lastResults = new ConcurrentHashMap<>();

    HealthMeters(MeterRegistry meters) {
        this.meters = meters;
        // A counter's name would get the suffix _total.
        ProcessMeters.gauge("etcd_server_health_success", "Successful requests for /health.", successes::get, meters);
        ProcessMeters.gauge("etcd_server_health_failures", "Failed requests for /health.", failures::get, meters);
    }

    void health(boolean healthy) {
        (healthy ? successes : failures).incrementAndGet();
    }

    /// @param type `livez` or `readyz`
    void check(String type, String name, boolean passed) {
        Tags tags = Tags.of("type", type, "name", name);
        lastResults.computeIfAbsent(tags, this::lastResult).set(passed ? 1 : 0);
        Counter.builder("etcd_server_healthchecks")
                .description("Checks of /livez and /readyz, by result.")
                .tags(tags.and("status", passed ? "success" : "error"))
                .register(meters)
                .increment();
    }

    private AtomicLong lastResult(Tags tags) {
        AtomicLong result = new AtomicLong();
        Gauge.builder("etcd_server_healthcheck", result, AtomicLong::get)
                .description("1 if the check passed the last time.")
                .tags(tags)
                .register(meters);
        return result;
    }
}

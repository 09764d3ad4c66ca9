package io.muster.keyspace.server;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.keyspace.wire.Exposure;
import io.muster.traffic.inventory.CertificateFindings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The metric of a server's conditions. Its labels are fixed, so every series exists from the start.
final class ConditionMeters implements MeterBinder {
    private static final String OTHER = "other";
    private static final Set<String> CHECKS = Stream.of(
                    Stream.of(BackgroundJob.values()).map(BackgroundJob::check),
                    Stream.of(Exposure.values()).map(each -> each.warning().check()),
                    ServerCertificates.CHECKS.stream(),
                    Stream.of(
                            ConditionList.THREAD,
                            "audit",
                            "backup-age",
                            "backup-conflict",
                            "backup-target",
                            CertificateFindings.EXPIRY_CHECK,
                            CertificateFindings.SECRET_CHECK,
                            "copy",
                            "duplicate-name",
                            "reserved-keys",
                            OTHER))
            .flatMap(each -> each)
            .collect(Collectors.toUnmodifiableSet());

    // One scrape reads all series.
    private static final long REUSE_NANOS = Duration.ofMillis(100).toNanos();

    private final ConditionList conditions;

    // Guarded by this.
    private List<Problem> current = List.of();
    private long readAt = System.nanoTime() - REUSE_NANOS;

    ConditionMeters(ConditionList conditions) {
        this.conditions = conditions;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        for (String check : CHECKS) {
            Gauge.builder("muster_condition", () -> level(check))
                    .description("1 while this check of etcdctl doctor has a warning on this server, 2 for an error.")
                    .tag("check", check)
                    .strongReference(true)
                    .register(meters);
        }
    }

    private synchronized int level(String check) {
        if (System.nanoTime() - readAt >= REUSE_NANOS) {
            current = conditions.current();
            readAt = System.nanoTime();
        }
        return current.stream()
                .filter(found -> check.equals(CHECKS.contains(found.check()) ? found.check() : OTHER))
                .mapToInt(found -> found.error() ? 2 : 1)
                .max()
                .orElse(0);
    }
}

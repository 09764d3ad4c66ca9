package io.muster.fleetd.machine;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/// What the engine has done since the daemon began, for Prometheus.
final class EngineCounts {
    final AtomicLong placed = new AtomicLong();
    final AtomicLong unplaced = new AtomicLong();
    final AtomicLong notPlaced = new AtomicLong();
    final AtomicLong notUnplaced = new AtomicLong();
    final AtomicLong rounds = new AtomicLong();
    final AtomicLong failedRounds = new AtomicLong();
    private volatile long leaderSince;

    void lead(boolean leads) {
        if (!leads) {
            leaderSince = 0;
        } else if (leaderSince == 0) {
            leaderSince = Instant.now().getEpochSecond();
        }
    }

    String text() {
        return """
                # TYPE fleet_engine_leader_start_time gauge
                fleet_engine_leader_start_time %d
                # TYPE fleet_engine_task_count_total counter
                fleet_engine_task_count_total{type="AttemptScheduleUnit"} %d
                fleet_engine_task_count_total{type="UnscheduleUnit"} %d
                # TYPE fleet_engine_task_failure_count_total counter
                fleet_engine_task_failure_count_total{type="AttemptScheduleUnit"} %d
                fleet_engine_task_failure_count_total{type="UnscheduleUnit"} %d
                # TYPE fleet_engine_reconcile_count_total counter
                fleet_engine_reconcile_count_total %d
                # TYPE fleet_engine_reconcile_failure_count_total counter
                fleet_engine_reconcile_failure_count_total{type="keyspace"} %d
                """.formatted(
                        leaderSince,
                        placed.get(),
                        unplaced.get(),
                        notPlaced.get(),
                        notUnplaced.get(),
                        rounds.get(),
                        failedRounds.get());
    }
}

package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The check that the healthy majority serves while the leader's disk is sick, and that a renewed lease survives.
record MajorityCheck(ChaosCluster cluster, ChaosMember leader) {
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);
    // A leader that still serves at first has had time to get stuck by then.
    private static final Duration LEAST_LENGTH = Duration.ofSeconds(5);
    private static final Duration SERVICE_LIMIT = Duration.ofSeconds(10);
    // Shorter than one write to a slow disk.
    private static final Duration CALL_LIMIT = Duration.ofSeconds(1);
    private static final int CALLS = 5;

    /// Runs the check, and leaves the disk sick.
    void during(String fault, Runnable sicken) {
        ChaosMember healthy = cluster.others(leader).getFirst();
        try (Probe probe = new Probe(healthy, CALL_LIMIT);
                Probe holder = new Probe(healthy, TTL);
                Workloads renewals = new Workloads(cluster.violations())) {
            long lease = holder.grant(TTL);
            renewals.begin(ending -> {
                while (!ending.getAsBoolean() && !cluster.plants(PlantedBug.LOST_RENEWALS)) {
                    holder.renew(lease);
                    Thread.sleep(RENEWAL_INTERVAL);
                }
            });
            sicken.run();
            if (cluster.plants(PlantedBug.STUCK_MAJORITY)) {
                healthy.running().pause();
            }
            LockSupport.parkNanos(LEAST_LENGTH.toNanos());
            try {
                Eventually.await(CALLS + " fast writes and reads in a row", SERVICE_LIMIT, () -> serves(probe));
            } catch (IllegalStateException e) {
                cluster.violations()
                        .add("the healthy majority does not serve within "
                                + LEAST_LENGTH.plus(SERVICE_LIMIT).toSeconds() + " s of " + fault + " on "
                                + leader.name());
                cluster.mend();
                cluster.awaitHealthy();
            }
            // A new leader gives each lease its whole TTL, so lost renewals show only now.
            LockSupport.parkNanos(TTL.plusSeconds(2).toNanos());
            if (!holder.hasLease(lease)) {
                cluster.violations().add("a renewed lease is lost during " + fault + " on " + leader.name());
            }
        }
    }

    private static boolean serves(Probe probe) {
        for (int i = 0; i < CALLS; i++) {
            if (!probe.writes(1) || !probe.reads()) {
                return false;
            }
        }
        return true;
    }
}

package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/// One run in a prepared cluster: load, watches, a series of faults, and the final checks.
final class ChaosRun {
    // The leader checks for expired keys twice a second. The rest of the limit is for busy machines.
    private static final Duration EXPIRY_LIMIT = Duration.ofSeconds(10);

    private final PrintStream out;
    private final ChaosOptions options;
    private final ChaosCluster cluster;
    private final Evidence evidence;
    private final LogInspection inspection;
    private final SnapshotCheck snapshots;
    private final FaultRounds faults;

    ChaosRun(PrintStream out, ChaosOptions options, ChaosCluster cluster) {
        this.out = out;
        this.options = options;
        this.cluster = cluster;
        this.evidence = Evidence.begin(cluster.clocks());
        this.inspection = new LogInspection(cluster, evidence.violations());
        this.snapshots = new SnapshotCheck(cluster.size(), evidence.violations());
        this.faults = new FaultRounds(out, options, cluster, evidence.counts(), inspection);
    }

    /// Runs to the end, and prints the report.
    ///
    /// @return the exit code
    int toItsEnd() throws Exception {
        cluster.start();
        faults.announce();
        List<MemberWatch> watching = new ArrayList<>();
        try (SnapshotWatch _ = SnapshotWatch.start(cluster, snapshots, options.plants(PlantedBug.SNAPSHOT_BYTE))) {
            for (ChaosMember member : cluster.members()) {
                boolean silent = options.plants(PlantedBug.SILENT_WATCH) && member.number() == 0;
                watching.add(MemberWatch.start(member, silent ? "/elsewhere" : Load.FOLDER, evidence));
            }
            long index = underLoad();
            watching.forEach(watch -> watch.awaitIndex(index));
        } catch (IllegalStateException e) {
            evidence.violations().add("the group does not recover: " + e.getMessage());
        } finally {
            watching.forEach(MemberWatch::close);
            inspection.after("the end");
        }
        EvidenceChecks checks = EvidenceChecks.of(evidence);
        checks.print(out);
        out.println(inspection.counts());
        out.println(snapshots.counts());
        return new Report(
                        faults.kinds(),
                        options.killAll() == 0,
                        cluster.size(),
                        evidence,
                        snapshots.compared(),
                        checks.unseen())
                .print(out);
    }

    // Returns the index that every watch must reach.
    private long underLoad() throws InterruptedException {
        try (Load _ = Load.start(cluster.members(), options, evidence)) {
            // New and returning members may then need a snapshot.
            Eventually.await("the first snapshots", ChaosCluster.RECOVERY_LIMIT, () -> snapshots.compared() > 0);
            faults.bring(this::check);
        }
        evidence.lifetimes().checkExpired(expiring(), ExpiringKeys.SHORT_MAX, EXPIRY_LIMIT);
        return FinalAgreement.reach(cluster, evidence.history());
    }

    private void check(Fault fault) {
        evidence.watches().expectSilent(fault.silentIndices());
        evidence.lifetimes().checkExpired(expiring(), Duration.ZERO, EXPIRY_LIMIT);
    }

    private Map<String, Callable<JsonNode>> expiring() {
        Map<String, Callable<JsonNode>> trees = new TreeMap<>();
        cluster.members()
                .forEach(member -> trees.put(member.name(), () -> {
                    // A linearizable read comes first, so that the following local one is current.
                    if (!member.client()
                            .get("/v2/keys" + Load.FOLDER + "?quorum=true")
                            .ok()) {
                        throw new IOException("no quorum");
                    }
                    return member.client()
                            .get("/v2/keys" + ExpiringKeys.FOLDER + "?recursive=true")
                            .json();
                }));
        return trees;
    }
}

package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/// One run in a prepared cluster: load, watches, a series of faults, and the final checks.
final class ChaosRun implements HistoryListener {
    // The leader checks for expired keys twice a second. The rest of the limit is for busy machines.
    private static final Duration EXPIRY_LIMIT = Duration.ofSeconds(10);
    // Covers the calm before a fault and the election after it.
    private static final Duration FULL_SPEED = Duration.ofSeconds(4);

    private final PrintStream out;
    private final ChaosOptions options;
    private final ChaosCluster cluster;
    private final Violations violations;
    private final OperationCounts counts = new OperationCounts();
    private final Pace pace = new Pace();
    private final List<Epoch> epochs = new ArrayList<>();
    private final LogInspection inspection;
    private final FaultRounds faults;

    ChaosRun(PrintStream out, ChaosOptions options, ChaosCluster cluster) {
        this.out = out;
        this.options = options;
        this.cluster = cluster;
        this.violations = cluster.violations();
        this.inspection = new LogInspection(cluster, violations);
        this.faults = new FaultRounds(out, options, cluster, counts, inspection);
    }

    /// Runs to the end, and prints the report.
    ///
    /// @return the exit code
    int toItsEnd() throws Exception {
        cluster.listen(this);
        faults.startCluster();
        try {
            // New and returning members may then need a snapshot.
            Eventually.await(
                    "the first snapshots",
                    ChaosCluster.RECOVERY_LIMIT,
                    () -> epochs.getLast().comparedSnapshots() > 0);
            if (cluster.members().stream().noneMatch(ChaosMember::hasVersionLimit)) {
                epochs.getLast().v3().awaitRevisions(1);
            }
            faults.bring(Report.ENOUGH_MET, this::check);
            Epoch last = epochs.getLast();
            last.stopClients();
            last.v3().finish();
            last.evidence().lifetimes().checkExpired(expiring(), ExpiringKeys.SHORT_MAX, EXPIRY_LIMIT);
            last.awaitWatches(FinalAgreement.reach(cluster, last.evidence().history()));
        } catch (IllegalStateException e) {
            violations.add("the group does not recover: " + e.getMessage());
        } finally {
            epochs.getLast().close();
            inspection.after("the end");
        }
        return report();
    }

    @Override
    public void ended() {
        epochs.getLast().close();
        inspection.endHistory();
    }

    @Override
    public void begun(Optional<Inheritance> inheritance) {
        Evidence next = Evidence.begin(epochs.size(), violations, counts, cluster.clocks());
        long index = cluster.running().getFirst().awaitIndex(0);
        inheritance.ifPresent(state -> {
            Evidence previous = epochs.getLast().evidence();
            previous.lifetimes().checkExpired(expiring(), Duration.ZERO, EXPIRY_LIMIT);
            state.transfer(FinalAgreement.nodes(cluster), index, previous, next.history());
            epochs.getLast()
                    .v3()
                    .checkSuccessor(cluster.running().getFirst().client().base(), state.from());
        });
        epochs.add(new Epoch(cluster, options, pace, next, index));
    }

    private int report() {
        List<Evidence> histories = epochs.stream().map(Epoch::evidence).toList();
        long unseen = 0;
        for (Evidence evidence : histories) {
            EvidenceChecks checks = EvidenceChecks.of(evidence);
            out.println("history " + (evidence.number() + 1) + " of " + histories.size() + ":");
            checks.print(out);
            epochs.get(evidence.number()).v3().check(out);
            unseen += checks.unseen();
        }
        long snapshots = epochs.stream().mapToLong(Epoch::comparedSnapshots).sum();
        out.println(inspection.counts());
        out.println("snapshots of " + snapshots + " Raft indices compared");
        return new Report(faults.kinds(), options.killAll() == 0, cluster.size(), histories, snapshots, unseen)
                .print(out);
    }

    private void check(Fault fault) {
        Evidence evidence = epochs.getLast().evidence();
        evidence.watches().expectSilent(fault.silentIndices(cluster.size()));
        evidence.lifetimes().checkExpired(expiring(), Duration.ZERO, EXPIRY_LIMIT);
        if (options.light()) {
            pace.slowDownAfter(FULL_SPEED);
        }
    }

    private Map<String, Callable<JsonNode>> expiring() {
        Map<String, Callable<JsonNode>> trees = new TreeMap<>();
        cluster.running()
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

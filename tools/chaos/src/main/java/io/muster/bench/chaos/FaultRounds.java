package io.muster.bench.chaos;

import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// The faults of a run, one after the other, each undone before the next.
final class FaultRounds {
    private final PrintStream out;
    private final ChaosOptions options;
    private final ChaosCluster cluster;
    private final OperationCounts counts;
    private final LogInspection inspection;
    private final FaultSchedule schedule;
    private final Set<String> kinds = new LinkedHashSet<>();

    FaultRounds(
            PrintStream out,
            ChaosOptions options,
            ChaosCluster cluster,
            OperationCounts counts,
            LogInspection inspection) {
        this.out = out;
        this.options = options;
        this.cluster = cluster;
        this.counts = counts;
        this.inspection = inspection;
        this.schedule = new FaultSchedule(options.seed(), this::includes);
    }

    // The checks of recipes know only one history, and their clients write no v3 files to damage.
    private boolean includes(Fault fault) {
        boolean suitsRecipes = !(fault instanceof HistoryFault || fault instanceof DamageFault);
        return options.wants(fault) && cluster.allows(fault) && (suitsRecipes || !options.recipes());
    }

    /// The kinds of faults so far.
    Set<String> kinds() {
        return kinds;
    }

    /// Starts the cluster, and tells what the run is made of.
    void startCluster() {
        if (options.killAll() == 0 && options.wants(new OperatorFault.MixedVersions())) {
            cluster.mixVersions(Long.hashCode(options.seed()));
        }
        cluster.start();
        out.printf("seed %d, %s%n", options.seed(), cluster.describe());
        new FaultSchedule(0, fault -> options.wants(fault) && !includes(fault))
                .round()
                .forEach(fault -> out.println("left out: " + fault.name()
                        + (cluster.allows(fault)
                                ? ", which --recipes does not support"
                                : ", for which volumes would have to be " + fault.needs() + " at least")));
    }

    /// Brings all faults of the run.
    ///
    /// @param enoughMet the number of operations that must meet a fault for the run to count
    /// @param check is called after each, when the cluster has recovered
    void bring(long enoughMet, Consumer<Fault> check) throws InterruptedException {
        if (options.killAll() > 0) {
            for (int i = 0; i < options.killAll(); i++) {
                bring(new ProcessFault.KillAll(), Duration.ZERO, check);
            }
            return;
        }
        long end = System.nanoTime() + options.length().toNanos();
        boolean first = true;
        do {
            for (Fault fault : schedule.round()) {
                // A round begins below the cluster version of v3, whose clients must run before the end.
                if (first || continues(end, enoughMet) || fault instanceof OperatorFault.MixedVersions) {
                    bring(fault, schedule.length(fault), check);
                }
            }
            first = false;
        } while (continues(end, enoughMet));
        // Some faults must hit a short window, and a run counts only if every kind has.
        for (Fault fault : schedule.round()) {
            if (kinds.contains(fault.name()) && counts.struck().getOrDefault(fault.name(), 0) == 0) {
                bring(fault, schedule.length(fault), check);
            }
        }
    }

    // A slow machine completes fewer operations, so its run may take up to twice the requested time.
    private boolean continues(long end, long enoughMet) {
        long overtime = System.nanoTime() - end;
        return overtime < 0
                || (counts.met() < enoughMet && overtime < options.length().toNanos());
    }

    private void bring(Fault fault, Duration length, Consumer<Fault> check) throws InterruptedException {
        kinds.add(fault.name());
        counts.begin(fault.name());
        long begun = System.nanoTime();
        if (options.plants(PlantedBug.HALT) && fault instanceof ProcessFault) {
            ChaosMember victim = cluster.follower(0);
            victim.failWrites();
            victim.running().endsWithin(DiskFault.HALT_LIMIT);
        }
        boolean took = fault.strike(cluster);
        Thread.sleep(length);
        cluster.mend();
        counts.end(fault.name(), took);
        cluster.awaitRecovery();
        long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
        out.printf("%8d ms  %s%s%s%n", millis, fault, cluster.takeNotes(), took ? "" : " (did not take)");
        inspection.after(fault.toString());
        check.accept(fault);
        Thread.sleep(schedule.calm());
    }
}

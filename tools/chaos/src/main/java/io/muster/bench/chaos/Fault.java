package io.muster.bench.chaos;

import java.util.List;

/// One kind of fault. It strikes, lasts for a while, and is undone by [ChaosCluster#mend]. It chooses its
/// members when it strikes, by role or by the number `pick` from the run's seed. It registers the failures it
/// causes in [ExpectedFailures], with their messages.
sealed interface Fault
        permits ProcessFault,
                NetworkFault,
                DiskFault,
                DamageFault,
                SlowFault,
                ClockFault,
                MembershipFault,
                OperatorFault,
                HistoryFault,
                Fault.Several {
    /// The name of its kind, for the command line and the report.
    String name();

    /// Causes the fault.
    ///
    /// @return whether it had an effect; otherwise it does not count
    boolean strike(ChaosCluster cluster);

    /// The highest number of indices without an event that it causes.
    default int silentIndices(int members) {
        return 0;
    }

    /// Whether it continues after [#strike] has returned.
    default boolean lasts() {
        return true;
    }

    /// The weakest kind of volume that allows it.
    default Volume.Kind needs() {
        return Volume.Kind.FOLDER;
    }

    /// Several faults at once.
    record Several(String name, List<Fault> parts) implements Fault {
        public Several {
            parts = List.copyOf(parts);
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            return parts.stream().map(part -> part.strike(cluster)).toList().stream()
                    .allMatch(took -> took);
        }
    }
}

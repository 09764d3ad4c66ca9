package io.muster.keyspace.server.simulation;

/// The two sides of each forced start.
record Splits(World world) {
    /// Whether a forced history and the one that it came from both accept writes.
    boolean isOpen() {
        Histories histories = world.histories();
        return histories.all().stream()
                .anyMatch(forced -> acceptsWrites(forced)
                        && histories
                                .parentOf(forced)
                                .filter(this::acceptsWrites)
                                .isPresent());
    }

    /// Whether a member of the history has a fence on its disk, which only an operator can remove.
    ///
    /// @throws Violation when no forced start explains it
    boolean isFenced(SimulatedHistory history) {
        boolean fenced = world.members().stream().anyMatch(member -> member.history() == history && hasFence(member));
        if (fenced && !world.histories().hasForced()) {
            throw new Violation(history + " is fenced without a forced start");
        }
        return fenced;
    }

    private boolean acceptsWrites(SimulatedHistory history) {
        return world.members().stream()
                .anyMatch(member -> member.history() == history && member.isLeader() && !hasFence(member));
    }

    static boolean hasFence(SimulatedMember member) {
        return member.data().files().precedence().fence() != null;
    }
}

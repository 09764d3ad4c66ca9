package io.muster.mvcc;

/// Sizes the steps of a purge. Writes wait for a step, so it grows only to stay ahead of them.
final class PurgePace {
    private static final int MIN_CHANGES = 180;
    private static final int MAX_CHANGES = 800;
    private static final int PURGED_PER_WRITTEN = 2;
    private static final long IDLE = Long.MAX_VALUE;

    /// The part of the due changes that earlier steps covered, or that preceded this purge.
    private long covered = IDLE;

    /// The number of changes to purge next.
    ///
    /// @param written a running count of the changes that the store has written
    int nextStep(long written) {
        long due = written * PURGED_PER_WRITTEN;
        long backlog = Math.max(0, due - covered);
        int changes = Math.clamp(backlog, MIN_CHANGES, MAX_CHANGES);
        covered = due - Math.max(0, backlog - changes);
        return changes;
    }

    void finish() {
        covered = IDLE;
    }
}

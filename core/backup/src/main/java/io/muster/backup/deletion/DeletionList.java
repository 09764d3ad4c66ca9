package io.muster.backup.deletion;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the newest deletions, and the largest earlier ones, so that locks and expiries do not hide an accident.
public final class DeletionList {
    private static final int NEWEST = 40;
    private static final int LARGEST = 10;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private final List<Deletion> newest = new ArrayList<>();
    private final List<Deletion> largest = new ArrayList<>();
    private long omitted;

    /// When the newest row last grew, if it is a run of single keys.
    private Instant runEnd = Instant.MIN;

    /// Adds the next deletion of the log.
    ///
    /// @param written the revision or index at which its keys were last written
    void add(Deletion next, long written) {
        if (next.keys() == 1 && continuesRun(next, written)) {
            Deletion run = newest.removeLast();
            newest.add(run.withKeys(run.keys() + 1));
        } else {
            newest.add(next);
        }
        runEnd = next.keys() == 1 ? next.time() : Instant.MIN;
        if (newest.size() > NEWEST) {
            largest.add(newest.removeFirst());
        }
        if (largest.size() > LARGEST) {
            largest.remove(largest.stream()
                    .min(Comparator.comparingLong(Deletion::keys))
                    .orElseThrow());
            omitted++;
        }
    }

    /// Oldest first.
    public List<Deletion> rows() {
        return Stream.concat(largest.stream(), newest.stream()).toList();
    }

    /// The number of earlier and smaller rows.
    public long omitted() {
        return omitted;
    }

    // The state before the run must have the key as it was deleted.
    private boolean continuesRun(Deletion next, long written) {
        if (next.time().isAfter(runEnd.plus(LONGEST_PAUSE))) {
            return false;
        }
        Deletion run = newest.getLast();
        return run.api() == next.api() && run.cause() == next.cause() && written < run.position();
    }
}

package io.muster.backup.deletion;

import io.muster.backup.format.Head;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.common.net.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.function.Predicate;

/// Waits for the uploads of a running cluster, whose backup is always a few seconds behind.
public record BackupWait(Inventory inventory) {
    private static final Duration PAUSE = Duration.ofMillis(250);

    /// For the timeline that was written last.
    public static BackupWait ofNewest(Catalog catalog) {
        return catalog.timelines().stream()
                .map(BackupWait::new)
                .max(Comparator.comparing(BackupWait::listedEnd))
                .orElseThrow();
    }

    /// The time of the head when the timeline was listed.
    public Instant listedEnd() {
        return inventory.head().map(Head::time).orElse(Instant.EPOCH);
    }

    /// Returns whether a head was written since the timeline was listed, and satisfies a condition.
    public boolean until(Predicate<Head> condition, Duration timeout) throws IOException, InterruptedException {
        Deadline end = Deadline.in(timeout);
        while (inventory
                .timeline()
                .soundHead()
                .filter(head -> !head.time().equals(listedEnd()) && condition.test(head))
                .isEmpty()) {
            if (end.hasPassed()) {
                return false;
            }
            Thread.sleep(PAUSE);
        }
        return true;
    }
}

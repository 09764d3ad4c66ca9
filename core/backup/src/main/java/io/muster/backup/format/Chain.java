package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import java.util.ArrayList;
import java.util.List;

/// A snapshot, and the changes that follow it without a gap. They overlap where two members have uploaded at once.
public record Chain(Full snapshot, List<Changes> changes) {
    /// Selects from all changes of a [Branch], in ascending order.
    public static Chain from(Full snapshot, List<Changes> all) {
        List<Changes> linked = new ArrayList<>();
        long end = snapshot.index();
        for (Changes next : all) {
            if (next.first() <= end + 1 && next.index() > end) {
                linked.add(next);
                end = next.index();
            }
        }
        return new Chain(snapshot, linked);
    }

    public BackupObject last() {
        return changes.isEmpty() ? snapshot : changes.getLast();
    }

    public long changedBytes() {
        return changes.stream().mapToLong(Changes::size).sum();
    }
}

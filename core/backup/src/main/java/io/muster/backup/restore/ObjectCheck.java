package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.DamagedObject;
import io.muster.backup.format.Timeline;
import io.muster.common.os.Reason;
import io.muster.offline.BoltSnapshot;
import io.muster.storage.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads every object of a timeline, also those that only past states need.
public record ObjectCheck(Inventory inventory, BoltSnapshot.Observer progress) {
    /// Returns the gaps and the damaged objects.
    ///
    /// @param room a directory with space for a snapshot
    public List<String> problems(Path room) throws IOException, InterruptedException {
        Timeline timeline = inventory.timeline();
        List<String> problems = new ArrayList<>();
        try {
            timeline.requireKeyOf(timeline.head());
        } catch (DamagedObject e) {
            problems.add(Reason.of(e));
        }
        inventory.periods().forEach(period -> period.gap().ifPresent(problems::add));
        Map<BackupObject, String> damaged = new LinkedHashMap<>();
        try (Scratch scratch = Scratch.in(room);
                Downloads downloads = new Downloads(timeline, inventory.changes())) {
            for (Full snapshot : inventory.snapshots()) {
                try {
                    var _ = timeline.read(snapshot, scratch.directory().resolve("snapshot.db"), progress);
                } catch (DamagedObject e) {
                    damaged.put(snapshot, Reason.of(e));
                }
            }
            long total = inventory.changes().stream().mapToLong(Changes::size).sum();
            long bytes = 0;
            for (Changes object : inventory.changes()) {
                try {
                    var _ = downloads.next();
                } catch (DamagedObject e) {
                    damaged.put(object, Reason.of(e));
                }
                bytes += object.size();
                progress.at("verifying changes", bytes, total);
            }
        }
        // The cluster may have deleted expired objects meanwhile.
        timeline.snapshots().stream()
                .findFirst()
                .filter(oldest -> !oldest.equals(inventory.snapshots().getFirst()))
                .ifPresent(oldest -> damaged.keySet()
                        .removeIf(object -> object.index() <= oldest.index()
                                && object.time().isBefore(oldest.time())));
        problems.addAll(damaged.values());
        return problems;
    }
}

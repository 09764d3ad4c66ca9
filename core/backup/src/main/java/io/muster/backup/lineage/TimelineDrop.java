package io.muster.backup.lineage;

import io.muster.backup.format.Timeline;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Records an operator's choice to give up the writes that some timelines have now. It deletes nothing.
public record TimelineDrop(ObjectStore store, Optional<BackupKey> key) {
    /// Returns the lineage afterwards.
    ///
    /// @throws IOException before any change if a name is unknown, or if nothing would be left to restore
    public BackupLineage perform(List<String> names, Instant now) throws IOException {
        LineageReader reader = new LineageReader(store, key);
        BackupLineage before = reader.list(LineageReader.Depth.ALL, "").lineage();
        List<TimelineSummary> dropped = new ArrayList<>();
        for (String name : names) {
            dropped.add(before.timelines().stream()
                    .filter(each -> each.id().toString().equals(name))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException("there is no timeline " + name + "; etcdctl backup list shows the names")));
            // The members would ignore a record without their signature.
            new Timeline(store, dropped.getLast().id(), key).requireKey();
        }
        if (before.timelines().stream()
                .noneMatch(each -> each.hasSnapshot() && !each.isDropped() && !dropped.contains(each))) {
            throw new IOException("no timeline would be left to restore without " + LineageText.names(dropped)
                    + ". A dropped timeline counts again once its cluster has another write;"
                    + " to start an empty cluster, use its flag --backup-start-empty");
        }
        for (TimelineSummary each : dropped) {
            reader.records().add(each.id(), Ancestry.droppedThrough(each.end()), now);
        }
        return reader.read();
    }
}

package io.muster.backup.lineage;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads the [BackupLineage] of a target with a few requests per timeline. For one thread.
public final class LineageReader {
    private final ObjectStore store;
    private final Optional<BackupKey> key;
    private final AncestryRecords records;

    public LineageReader(ObjectStore store, Optional<BackupKey> key) {
        this.store = store;
        this.key = key;
        this.records = new AncestryRecords(store, key);
    }

    public AncestryRecords records() {
        return records;
    }

    public BackupLineage read() throws IOException {
        List<TimelineSummary> found = new ArrayList<>();
        for (TimelineId id : TimelineId.in(store)) {
            branch(new Timeline(store, id, key)).ifPresent(found::add);
        }
        Set<TimelineId> encrypted = found.stream()
                .filter(TimelineSummary::encrypted)
                .map(TimelineSummary::id)
                .collect(Collectors.toSet());
        List<TimelineSummary> timelines = new ArrayList<>();
        for (TimelineSummary branch : found) {
            timelines.add(branch.plus(records.read(branch.id(), encrypted)));
        }
        return new BackupLineage(timelines);
    }

    private Optional<TimelineSummary> branch(Timeline timeline) throws IOException {
        Optional<Head> head = timeline.soundHead();
        List<Full> snapshots = timeline.snapshots();
        List<BackupObject> objects = new ArrayList<>(snapshots);
        objects.addAll(timeline.changesAfter(head.map(Head::index).orElse(0L)));
        Optional<BackupObject> last = objects.stream().max(Comparator.comparingLong(BackupObject::index));
        if (head.isEmpty() && last.isEmpty()) {
            return Optional.empty();
        }
        long end = Math.max(
                head.map(Head::index).orElse(0L), last.map(BackupObject::index).orElse(0L));
        return Optional.of(new TimelineSummary(
                timeline.id(),
                end,
                end,
                head.map(Head::time).orElseGet(() -> last.orElseThrow().time()),
                head.map(Head::revision).orElse(0L),
                !snapshots.isEmpty(),
                objects.stream().anyMatch(BackupObject::encrypted)
                        || head.filter(found -> !found.keyId().isEmpty()).isPresent(),
                Ancestry.UNKNOWN));
    }
}

package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sorts the objects of a timeline into [Branch]es. From the highest index down, an object joins each branch that
/// does not have another entry at its last index. Names usually tell. Only where an object ends within another one,
/// because two members have uploaded at once, is that one read.
final class BranchSorter {
    private final Timeline timeline;
    private final List<Log> logs = new ArrayList<>();

    private BranchSorter(Timeline timeline) {
        this.timeline = timeline;
    }

    private static final class Log {
        /// Newest first.
        final List<BackupObject> objects = new ArrayList<>();

        final Map<Long, Long> fingerprints = new HashMap<>();
        /// The changes that reach back the furthest.
        @Nullable
        Changes earliest;

        void add(BackupObject object) {
            objects.add(object);
            note(object.point());
            if (object instanceof Changes changes) {
                note(new LogPoint(changes.first() - 1, changes.previous()));
                if (earliest == null || changes.first() < earliest.first()) {
                    earliest = changes;
                }
            }
        }

        <T extends BackupObject> List<T> oldestFirst(Class<T> kind) {
            return objects.reversed().stream()
                    .filter(kind::isInstance)
                    .map(kind::cast)
                    .toList();
        }

        private void note(LogPoint point) {
            if (point.isKnown()) {
                fingerprints.put(point.index(), point.fingerprint());
            }
        }
    }

    /// Returns at least one branch; the one with the highest index is first.
    static List<Branch> sort(Timeline timeline, Optional<Head> head, List<Full> snapshots, List<Changes> changes)
            throws IOException {
        List<BackupObject> all = new ArrayList<>(snapshots);
        all.addAll(changes);
        all.sort(Comparator.comparingLong(BackupObject::index));
        var sorter = new BranchSorter(timeline);
        for (BackupObject object : all.reversed()) {
            sorter.place(object);
        }
        return sorter.logs.size() > 1
                ? sorter.branches()
                : List.of(new Branch(timeline.id(), head, snapshots, changes, Long.MAX_VALUE));
    }

    private void place(BackupObject object) throws IOException {
        boolean placed = false;
        for (Log log : logs) {
            if (!contradicts(log, object)) {
                log.add(object);
                placed = true;
            }
        }
        if (!placed) {
            logs.add(new Log());
            logs.getLast().add(object);
        }
    }

    private boolean contradicts(Log log, BackupObject object) throws IOException {
        Long named = log.fingerprints.get(object.index());
        if (named != null && object.point().isKnown()) {
            return named != object.fingerprint();
        }
        Changes cover = log.earliest;
        if (cover == null || cover.first() > object.index()) {
            return false;
        }
        Optional<LogPoint> own =
                object instanceof Changes changes && !object.point().isKnown()
                        ? timeline.pointIn(changes, object.index())
                        : Optional.of(object.point()).filter(LogPoint::isKnown);
        return own.isPresent()
                && timeline.pointIn(cover, object.index())
                        .filter(other -> !other.equals(own.get()))
                        .isPresent();
    }

    private List<Branch> branches() throws IOException {
        Map<BackupObject, Long> holders = logs.stream()
                .flatMap(log -> log.objects.stream())
                .collect(Collectors.groupingBy(object -> object, Collectors.counting()));
        long shared = holders.entrySet().stream()
                .filter(each -> each.getValue() == logs.size())
                .mapToLong(each -> each.getKey().index())
                .max()
                .orElse(0);
        List<Branch> branches = new ArrayList<>();
        for (Log log : logs) {
            // By its first own object, a branch keeps its name while it grows.
            BackupObject first = log.objects.reversed().stream()
                    .filter(object -> holders.getOrDefault(object, 0L) == 1)
                    .findFirst()
                    .orElse(log.objects.getFirst());
            Set<LogPoint> points = log.objects.stream().map(BackupObject::point).collect(Collectors.toSet());
            branches.add(new Branch(
                    timeline.id()
                            .withBranch(String.format(
                                    Locale.ROOT, "%08x", first.name().hashCode())),
                    timeline.heads().newestAt(points),
                    log.oldestFirst(Full.class),
                    log.oldestFirst(Changes.class),
                    shared));
        }
        return branches;
    }
}

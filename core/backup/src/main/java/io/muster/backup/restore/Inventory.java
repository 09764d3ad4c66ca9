package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Chain;
import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The objects of a timeline at one moment, oldest first.
///
/// @param head empty if it is missing or damaged
public record Inventory(Timeline timeline, Optional<Head> head, List<Full> snapshots, List<Changes> changes) {
    /// A period in which every state has its objects.
    ///
    /// @param lastRevision a lower bound, if a gap follows
    /// @param gap what is missing after it
    public record Period(
            Instant from,
            Instant to,
            long firstRevision,
            long lastRevision,
            int snapshots,
            long bytes,
            Optional<String> gap) {}

    /// One for each branch of a timeline's folder.
    static List<Inventory> allOf(Timeline timeline) throws IOException {
        return timeline.branches().stream()
                .map(branch -> new Inventory(
                        new Timeline(timeline.store(), branch.id(), timeline.key()),
                        branch.head(),
                        branch.snapshots(),
                        branch.changes()))
                .toList();
    }

    public TimelineId id() {
        return timeline.id();
    }

    boolean isEmpty() {
        return head.isEmpty() && snapshots.isEmpty() && changes.isEmpty();
    }

    // By the order of the log, because a clock may have been wrong in between.
    Instant start() {
        return snapshots.isEmpty() ? end() : snapshots.getFirst().time();
    }

    Instant end() {
        return head.map(Head::time)
                .orElseGet(() -> changes.isEmpty()
                        ? snapshots.getLast().time()
                        : changes.getLast().time());
    }

    /// Whether the log passes a time, and later returns to before it.
    boolean repeats(Instant time) {
        return changes.stream()
                .dropWhile(each -> !each.time().isAfter(time.plusSeconds(1)))
                .anyMatch(each -> !each.time().isAfter(time));
    }

    public List<Period> periods() {
        List<Period> periods = new ArrayList<>();
        for (int next = 0; next < snapshots.size(); next += periods.getLast().snapshots()) {
            periods.add(period(Chain.from(snapshots.get(next), changes)));
        }
        return periods;
    }

    Period period(Chain chain) {
        long end = chain.last().index();
        List<Full> within = snapshots.stream()
                .dropWhile(each -> !each.equals(chain.snapshot()))
                .filter(each -> each.index() <= end)
                .toList();
        Optional<Head> reached = head.filter(found -> found.index() <= end);
        Instant to = Collections.max(List.of(
                chain.last().time(),
                within.getLast().time(),
                reached.map(Head::time).orElse(Instant.MIN)));
        return new Period(
                chain.snapshot().time(),
                to,
                chain.snapshot().revision(),
                Math.max(
                        within.getLast().revision(), reached.map(Head::revision).orElse(0L)),
                within.size(),
                chain.changedBytes() + within.stream().mapToLong(Full::size).sum(),
                gapAfter(chain.last()));
    }

    // A snapshot may be ahead of the changes, so it shows no gap.
    private Optional<String> gapAfter(BackupObject last) {
        long missingThrough = changes.stream()
                .filter(each -> each.index() > last.index())
                .mapToLong(each -> each.first() - 1)
                .min()
                .orElse(head.map(Head::index).orElse(0L));
        return missingThrough <= last.index()
                ? Optional.empty()
                : Optional.of("the backup has a gap: the log entries " + (last.index() + 1) + " to " + missingThrough
                        + " are missing after " + timeline.name(last));
    }
}

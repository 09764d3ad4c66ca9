package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Branch;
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
import java.util.stream.Stream;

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

    /// @param folder any timeline of the branch's folder
    static Inventory of(Timeline folder, Branch branch) {
        return new Inventory(
                new Timeline(folder.store(), branch.id(), folder.key()),
                branch.head(),
                branch.snapshots(),
                branch.changes());
    }

    /// The same timeline, with all objects that it has now.
    Inventory listedAgain() throws IOException {
        return timeline.branches().stream()
                .filter(each -> each.id().equals(id()))
                .map(each -> of(timeline, each))
                .findFirst()
                .orElseThrow(() -> new IOException("the timeline " + id() + " has forked meanwhile"));
    }

    /// For a listing that lacks older changes.
    Inventory fromNewestSnapshot() {
        return new Inventory(
                timeline, head, snapshots.reversed().stream().limit(1).toList(), changes);
    }

    public TimelineId id() {
        return timeline.id();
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

    /// The snapshots that a restore can start from, best first.
    List<Full> bases(RestorePoint point) {
        return switch (point) {
            case RestorePoint.Newest _ -> snapshots.reversed();
            case RestorePoint.AtTime(Instant time) -> {
                long index = snapshots.isEmpty() ? -1 : Moment.of(this, time).index();
                yield snapshots.reversed().stream()
                        .filter(each -> each.index() <= index)
                        .toList();
            }
            // A snapshot at the revision itself may have later v2 writes, leases and users.
            case RestorePoint.AtRevision(long revision) ->
                Stream.concat(
                                snapshots.reversed().stream().filter(each -> each.revision() < revision),
                                snapshots.stream().filter(each -> each.revision() == revision))
                        .toList();
        };
    }

    public List<Period> periods() {
        return chains().stream().map(this::period).toList();
    }

    /// The longest chain of each period.
    List<Chain> chains() {
        List<Chain> chains = new ArrayList<>();
        for (int next = 0;
                next < snapshots.size();
                next += period(chains.getLast()).snapshots()) {
            chains.add(Chain.from(snapshots.get(next), changes));
        }
        return chains;
    }

    Period period(Chain chain) {
        long end = chain.last().index();
        List<Full> within = snapshots.stream()
                .dropWhile(each -> !each.equals(chain.snapshot()))
                .filter(each -> each.index() <= end)
                .toList();
        Optional<Head> reached = head.filter(found -> found.index() <= end);
        // An earlier snapshot may have been dated by a clock that was ahead.
        Instant to = Collections.max(List.of(
                chain.last().time(),
                within.getLast().index() == end ? within.getLast().time() : Instant.MIN,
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

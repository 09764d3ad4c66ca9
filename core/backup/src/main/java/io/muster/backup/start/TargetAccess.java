package io.muster.backup.start;

import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.Supersession;
import io.muster.member.backup.TargetState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Reads a target for a start. It keeps the records that cannot change, and is for one thread at a time.
public final class TargetAccess {
    private final ObjectStore store;
    private final Optional<BackupKey> key;
    private final LineageReader lineages;
    private final SupersessionRecords supersessions;

    public TargetAccess(ObjectStore store, Optional<BackupKey> key) {
        this.store = store;
        this.key = key;
        this.lineages = new LineageReader(store, key);
        this.supersessions = new SupersessionRecords(store, key);
    }

    public SupersessionRecords supersessions() {
        return supersessions;
    }

    /// See `BackupTarget.read`.
    ///
    /// @throws IOException if the target is unreadable
    public TargetState.Read read() throws IOException {
        List<Supersession> superseded = supersessions.all();
        LineageReader.Listing listing = lineages.list(LineageReader.Depth.RECENT, "");
        BackupLineage lineage = listing.lineage();
        String heartbeat = lineage.timelines().stream()
                .map(each -> each.id() + " " + each.end() + " " + each.time())
                .sorted()
                .collect(Collectors.joining(","));
        List<TargetState.TimelineEnd> covered = lineage.chosen().stream()
                .flatMap(chosen -> lineage.timelines().stream().filter(each -> lineage.contains(chosen, each)))
                .map(each -> new TargetState.TimelineEnd(each.id().history(), each.end(), each.time()))
                .toList();
        TargetState.Content content = content(lineage);
        if (content instanceof TargetState.Unusable(String reason, List<String> timelines)
                && !listing.unreadable().isEmpty()) {
            content = new TargetState.Unusable(listing.unreadable().getFirst() + "; " + reason, timelines);
        }
        return new TargetState.Read(content, heartbeat, superseded, covered);
    }

    /// The names of the timelines' folders.
    List<String> folders() throws IOException {
        return names(TimelineId.in(store));
    }

    /// The origin of a cluster that starts empty, and drops these timelines as they are now.
    public BackupOrigin emptyOrigin(List<String> timelines) throws IOException {
        BackupLineage lineage = lineages.read();
        return lineage.startedEmpty(lineage.timelines().stream()
                .map(TimelineSummary::id)
                .filter(id -> timelines.contains(id.toString()))
                .toList());
    }

    void close() {
        store.close();
    }

    /// The state of a timeline up to an entry.
    static TargetState.Restorable restorable(
            BackupLineage lineage, TimelineSummary timeline, long index, Instant time) {
        TimelineId id = timeline.id();
        return new TargetState.Restorable(
                id.toString(),
                id.cluster(),
                id.history(),
                lineage.earlierHistories(timeline),
                index,
                Math.min(timeline.lastWrite(), index),
                time);
    }

    private TargetState.Content content(BackupLineage lineage) throws IOException {
        return switch (lineage.verdict()) {
            case BackupLineage.Verdict.NoWrites(Optional<TimelineSummary> newest) ->
                new TargetState.Empty(
                        newest.isPresent() && stateOf(lineage, newest.get()) instanceof TargetState.Restorable state
                                ? Optional.of(state)
                                : Optional.empty());
            case BackupLineage.Verdict.Default(TimelineSummary timeline) -> stateOf(lineage, timeline);
            case BackupLineage.Verdict.Undecided(String text, List<TimelineId> timelines) ->
                new TargetState.Unusable(
                        text.replaceAll("(?<=:)\\s*\n\\s*", " ").replaceAll("\\s*\n\\s*", ". "), names(timelines));
        };
    }

    private TargetState.Content stateOf(BackupLineage lineage, TimelineSummary summary) throws IOException {
        var timeline = new Timeline(store, summary.id(), key);
        Optional<Head> head = timeline.soundHead();
        Optional<String> obstacle = head.isEmpty()
                ? Optional.of("the timeline " + summary.id() + " has no sound head, so a restore needs --time")
                : keyProblem(head.get().keyId(), timeline.keyId());
        return obstacle.isPresent()
                ? new TargetState.Unusable(obstacle.get(), List.of(summary.id().toString()))
                : restorable(lineage, summary, summary.end(), summary.time());
    }

    private static Optional<String> keyProblem(String used, String given) {
        if (used.equals(given)) {
            return Optional.empty();
        }
        return Optional.of(
                used.isEmpty()
                        ? "it is not encrypted, so a restore must omit --backup-key-file"
                        : "it is encrypted with the key " + used + ", and --backup-key-file "
                                + (given.isEmpty() ? "is not set" : "has the key " + given)
                                + "; give this server, and any restore command, the backup's key");
    }

    private static List<String> names(List<TimelineId> timelines) {
        return timelines.stream().map(TimelineId::toString).sorted().toList();
    }
}

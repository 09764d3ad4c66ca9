package io.muster.backup.lineage;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Branch;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
import io.muster.common.os.Reason;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the [BackupLineage] of a target. The first read lists the two newest periods between snapshots, and most
/// later reads list only the new objects. For one thread at a time.
public final class LineageReader {
    // A delayed upload can fork a folder before the part that is listed.
    static final int READS_PER_LOOK_BACK = 16;
    // At the default lag, a look reaches further back than S3 lets an upload be delayed.
    private static final int LOOKS_REPEATED = 4;

    private final ReadableObjects store;
    private final Optional<BackupKey> key;
    private final AncestryRecords records;
    // For the folders that had a single log, the index before its end.
    private final Map<TimelineId, Long> listedThrough = new HashMap<>();
    private final Deque<Map<TimelineId, Long>> atEarlierLooks = new ArrayDeque<>();
    private final Map<Search, Boolean> searched = new HashMap<>();
    private final Set<TimelineId> forked = new HashSet<>();
    private final Set<TimelineId> mentionedBranches = new HashSet<>();
    private List<TimelineId> folders = List.of();
    private int reads;

    private record Search(LogPoint point, TimelineId timeline) {}

    /// How much of each timeline is listed.
    public enum Depth {
        /// What its newest state needs.
        RECENT,
        /// Also the objects of past states, among which an old fork shows.
        ALL
    }

    /// A lineage, and what it was read from.
    ///
    /// @param unreadable describes the objects that it does without
    public record Listing(BackupLineage lineage, List<Branch> branches, List<String> unreadable) {}

    public LineageReader(ObjectStore store, Optional<BackupKey> key) {
        this.store = new ReadableObjects(store);
        this.key = key;
        this.records = new AncestryRecords(this.store, key);
    }

    public AncestryRecords records() {
        return records;
    }

    public BackupLineage read() throws IOException {
        return list(Depth.RECENT, "").lineage();
    }

    /// Reads the lineage, and keeps the listed objects.
    ///
    /// @param named if not empty, the other timelines' folders are left out if they cannot be read
    public Listing list(Depth depth, String named) throws IOException {
        List<TimelineId> present = TimelineId.in(store);
        // Clusters that find themselves in one folder leave it for new ones.
        if (!Set.copyOf(present).equals(Set.copyOf(folders))) {
            folders = present;
            listedThrough.clear();
            searched.clear();
        }
        if (++reads % READS_PER_LOOK_BACK == 0) {
            lookBack();
        }
        List<Branch> branches = new ArrayList<>();
        for (TimelineId id : present) {
            try {
                branches.addAll(branches(new Timeline(store, id, key), depth));
            } catch (IOException e) {
                if (named.isEmpty() || (named + ".").startsWith(id + ".")) {
                    throw e;
                }
            }
        }
        branches.removeIf(
                each -> each.head().isEmpty() && objects(each).findAny().isEmpty());
        Set<TimelineId> encrypted = branches.stream()
                .filter(LineageReader::isEncrypted)
                .flatMap(each -> Stream.of(each.id(), each.id().withBranch("")))
                .collect(Collectors.toSet());
        List<TimelineSummary> timelines = new ArrayList<>();
        for (Branch branch : branches) {
            timelines.add(summary(branch, ancestry(branch, branches, encrypted)));
        }
        if (depth == Depth.RECENT && learnForks(timelines)) {
            return list(depth, named);
        }
        return new Listing(withProofs(new BackupLineage(timelines)), branches, unreadable(branches));
    }

    /// Makes the next read list all objects of a folder.
    public void suspectFork(TimelineId folder) {
        forked.add(folder);
    }

    // A cluster that leaves a forked folder records its branch, which shows a fork before the listed part.
    private boolean learnForks(List<TimelineSummary> timelines) {
        boolean learned = false;
        for (TimelineId id :
                timelines.stream().flatMap(each -> each.ancestry().mentioned()).toList()) {
            if (!id.branch().isEmpty() && mentionedBranches.add(id) && folders.contains(id.withBranch(""))) {
                learned |= forked.add(id.withBranch(""));
            }
        }
        return learned;
    }

    private void lookBack() {
        atEarlierLooks.addLast(Map.copyOf(listedThrough));
        listedThrough.clear();
        if (atEarlierLooks.size() > LOOKS_REPEATED) {
            listedThrough.putAll(atEarlierLooks.removeFirst());
        }
    }

    private List<Branch> branches(Timeline timeline, Depth depth) throws IOException {
        long listed = Objects.requireNonNullElse(listedThrough.remove(timeline.id()), -1L);
        List<Branch> found = depth == Depth.ALL || forked.contains(timeline.id())
                ? timeline.branches()
                : timeline.recentBranches(listed);
        if (found.size() == 1) {
            forked.remove(timeline.id());
            found.getFirst().head().ifPresent(head -> listedThrough.put(timeline.id(), head.index() - 1));
        } else {
            forked.add(timeline.id());
        }
        return found;
    }

    // If every head is refused, the fault is in the credentials.
    private List<String> unreadable(List<Branch> branches) throws IOException {
        List<UnreadableObject> skipped = store.takeSkipped();
        for (UnreadableObject each : skipped) {
            if (!each.isArchived()
                    && branches.stream().allMatch(branch -> branch.head().isEmpty())) {
                throw each;
            }
        }
        return skipped.stream().map(Reason::of).toList();
    }

    private Ancestry ancestry(Branch branch, List<Branch> all, Set<TimelineId> encrypted) throws IOException {
        Ancestry sum = records.read(branch.id(), encrypted);
        if (!branch.id().branch().isEmpty()) {
            TimelineId folder = branch.id().withBranch("");
            sum = sum.plus(records.read(folder, encrypted).upTo(branch.sharedIndex()))
                    .plus(Ancestry.sharing(Extents.of(new LogPrefix(folder, branch.sharedIndex()))));
        }
        return sum.map(extents -> ofBranches(extents, all));
    }

    // What was recorded of a folder before it forked is true of each branch, but only up to the fork.
    private static Extents ofBranches(Extents extents, List<Branch> all) {
        return Extents.of(extents.points().stream().flatMap(point -> {
            List<Branch> forked = all.stream()
                    .filter(each -> !each.id().equals(point.timeline())
                            && each.id().withBranch("").equals(point.timeline()))
                    .toList();
            long index = forked.stream().mapToLong(Branch::sharedIndex).reduce(point.index(), Math::min);
            return Stream.concat(Stream.of(point.timeline()), forked.stream().map(Branch::id))
                    .map(id -> new LogPrefix(id, index));
        }));
    }

    // For timelines whose members recorded nothing, because they were of 0.3.0 or were lost first.
    private BackupLineage withProofs(BackupLineage recorded) throws IOException {
        List<TimelineSummary> proved = new ArrayList<>();
        for (TimelineSummary one : recorded.timelines()) {
            TimelineSummary known = one;
            for (TimelineSummary other : recorded.timelines()) {
                if (other.id().sharesHistoryWith(one.id()) && !recorded.contains(other, one) && has(other, one.tip())) {
                    known = known.plus(Ancestry.sharing(
                            Extents.of(new LogPrefix(other.id(), one.tip().index()))));
                }
            }
            proved.add(known);
        }
        return new BackupLineage(proved);
    }

    /// Whether a timeline that was read has an entry, as far as its objects show.
    public boolean has(TimelineSummary summary, LogPoint point) throws IOException {
        if (!point.isKnown() || point.index() > summary.end()) {
            return false;
        }
        if (point.equals(summary.tip())) {
            return true;
        }
        Search search = new Search(point, summary.id());
        if (!searched.containsKey(search) && summary.id().branch().isEmpty()) {
            Timeline timeline = new Timeline(store, summary.id(), key);
            searched.put(search, isIn(timeline, point));
        }
        return searched.getOrDefault(search, false);
    }

    private static boolean isIn(Timeline timeline, LogPoint point) throws IOException {
        Optional<Changes> object = timeline.changesWith(point.index());
        // The changes up to the oldest snapshot expire.
        return object.isPresent()
                ? timeline.pointIn(object.get(), point.index()).equals(Optional.of(point))
                : timeline.snapshotsAfter(point.index() - 1).stream()
                        .anyMatch(snapshot -> snapshot.point().equals(point));
    }

    private static TimelineSummary summary(Branch branch, Ancestry ancestry) {
        LogPoint lastWrite = branch.lastWrite().point();
        Instant time = branch.head().map(Head::time).orElseGet(() -> objects(branch)
                .max(Comparator.comparingLong(BackupObject::index))
                .orElseThrow()
                .time());
        return new TimelineSummary(
                branch.id(),
                branch.snapshots().stream()
                        .mapToLong(Full::index)
                        .min()
                        .orElse(branch.end().index()),
                lastWrite.index(),
                branch.end().index(),
                lastWrite.isKnown() ? lastWrite : branch.end(),
                time,
                branch.head().map(Head::revision).orElse(0L),
                !branch.snapshots().isEmpty(),
                ancestry);
    }

    private static boolean isEncrypted(Branch branch) {
        return objects(branch).anyMatch(BackupObject::encrypted)
                || branch.head().filter(head -> !head.keyId().isEmpty()).isPresent();
    }

    private static Stream<BackupObject> objects(Branch branch) {
        return Stream.concat(branch.snapshots().stream(), branch.changes().stream());
    }
}

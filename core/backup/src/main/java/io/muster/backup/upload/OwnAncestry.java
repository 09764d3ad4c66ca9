package io.muster.backup.upload;

import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.Arrivals;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.Extents;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.offline.SnapshotStamp;
import io.muster.storage.BackupFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds what a member can add to the records of its timeline, from its data directory and its log. For one thread.
final class OwnAncestry {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

    private final BackupSource source;
    private final ObjectStore store;
    private final Map<Search, Match> shared = new HashMap<>();
    private final Map<TimelineId, OptionalLong> stamped = new HashMap<>();
    private boolean warned;

    // A search is worth repeating only from another timeline, or with other means.
    private record Search(TimelineId own, TimelineId other, long limit) {}

    /// @param end that of the other timeline at the time of the search
    private record Match(long index, long end) {}

    OwnAncestry(BackupSource source, ObjectStore store) {
        this.source = source;
        this.store = store;
    }

    /// The member's timeline with those facts.
    ///
    /// @param proved up to this index, the timeline is known to be the member's log. Later changes may be
    ///     another's.
    TimelineSummary extend(TimelineSummary own, long proved, BackupLineage lineage, SharedLog log) throws IOException {
        BackupOrigin origin = origin(own, lineage);
        TimelineSummary known =
                own.plus(new Ancestry(Optional.empty(), Extents.NONE, origin, arrivals(own, origin), 0));
        List<TimelineSummary> lacked = lineage.with(known).lackedBy(known);
        List<LogPrefix> found = new ArrayList<>();
        for (TimelineSummary other : lineage.timelines()) {
            // Another history has the same entries only before a forced start.
            if (!other.id().equals(own.id()) && (other.id().sharesHistoryWith(own.id()) || lacked.contains(other))) {
                found.add(new LogPrefix(other.id(), sharedWith(other, own, log)));
            }
        }
        Extents shares = Extents.of(found.stream()).upTo(Math.min(proved, own.end()));
        return known.plus(new Ancestry(parent(own, shares, lineage), shares, BackupOrigin.NONE, Arrivals.NONE, 0));
    }

    /// Call when the member has learned of more entries.
    void searchAgain() {
        shared.clear();
    }

    private long sharedWith(TimelineSummary other, TimelineSummary own, SharedLog log) throws IOException {
        Search search = new Search(own.id(), other.id(), log.limit());
        Match match = shared.get(search);
        // A delayed upload may add entries of this log. In format 1, only their content shows that.
        if (match == null || (match.end != other.end() && !other.tip().isKnown())) {
            match = new Match(Math.max(match == null ? 0 : match.index, log.search(open(other))), other.end());
            shared.put(search, match);
        }
        return Math.max(match.index, log.hasTipOf(other) ? other.tip().index() : 0);
    }

    private static Optional<TimelineId> parent(TimelineSummary own, Extents shares, BackupLineage lineage) {
        return lineage.timelines().stream()
                .filter(each ->
                        shares.has(each.id()) && !lineage.ancestors(each).contains(own.id()))
                .filter(each -> each.id().sharesHistoryWith(own.id())
                        ? each.id().number() < own.id().number()
                        : shares.at(each.id()) < own.start())
                .map(TimelineSummary::id)
                .max(Comparator.<TimelineId>comparingLong(shares::at).thenComparingInt(TimelineId::number));
    }

    private BackupOrigin origin(TimelineSummary own, BackupLineage lineage) throws IOException {
        Optional<String> text = source.log().read(BackupFile.ORIGIN);
        if (text.isEmpty()) {
            return own.ancestry().origin().source().isPresent() ? BackupOrigin.NONE : ofSnapshotFile(own, lineage);
        }
        try {
            // A member that was restored late has found its own cluster's timeline among those to drop.
            return BackupOrigin.parse(text.get()).only(id -> !id.sharesHistoryWith(own.id()));
        } catch (IllegalArgumentException e) {
            if (!warned) {
                warned = true;
                LOG.warn("ignoring the file backup-origin in the data directory, because {}", e.getMessage());
            }
            return BackupOrigin.NONE;
        }
    }

    private BackupOrigin ofSnapshotFile(TimelineSummary own, BackupLineage lineage) throws IOException {
        Optional<SnapshotStamp> stamp = source.log().read(BackupFile.STAMP).flatMap(SnapshotStamp::parse);
        for (TimelineSummary other : stamp.isEmpty() ? List.<TimelineSummary>of() : lineage.timelines()) {
            // A file can have only the v2 keys of a cluster.
            if (!other.id().sharesHistoryWith(own.id()) && (stamp.orElseThrow().hasV3() || other.revision() == 0)) {
                if (!stamped.containsKey(other.id())) {
                    stamped.put(other.id(), indexOf(stamp.orElseThrow(), open(other)));
                }
                OptionalLong index = stamped.getOrDefault(other.id(), OptionalLong.empty());
                if (index.isPresent()) {
                    return lineage.restored(new LogPrefix(other.id(), index.getAsLong()), "", List.of());
                }
            }
        }
        return BackupOrigin.NONE;
    }

    private static OptionalLong indexOf(SnapshotStamp stamp, Timeline timeline) throws IOException {
        OptionalLong index = SharedLog.indexOf(stamp, timeline);
        return index.isEmpty() || stamp.hasV3() || !SharedLog.hasV3WriteAfterHead(timeline, index.getAsLong())
                ? index
                : OptionalLong.empty();
    }

    private Arrivals arrivals(TimelineSummary own, BackupOrigin origin) {
        Arrivals recorded = own.ancestry().arrivals();
        Map<Boolean, Set<Long>> hasStarted = source.member().members().stream()
                .collect(Collectors.partitioningBy(
                        member -> !member.clientUrls().isEmpty(),
                        Collectors.mapping(MemberInfo::id, Collectors.toSet())));
        Set<Long> awaited = origin.source().isPresent() ? hasStarted.getOrDefault(false, Set.of()) : Set.of();
        return new Arrivals(
                awaited,
                hasStarted.getOrDefault(true, Set.of()).stream()
                        .filter(recorded::awaits)
                        .collect(Collectors.toSet()),
                // As it is stored, or each comparison would add a record.
                Duration.ofMillis(
                        awaited.isEmpty() ? 0 : source.settings().maxLag().toMillis()));
    }

    private Timeline open(TimelineSummary timeline) {
        return new Timeline(store, timeline.id(), source.settings().key());
    }
}

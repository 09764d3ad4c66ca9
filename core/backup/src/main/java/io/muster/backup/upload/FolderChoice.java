package io.muster.backup.upload;

import io.muster.backup.format.ClaimFolder;
import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.upload.OwnLog.Relation;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds the folder for a new timeline, and claims it, so that no other log begins there. For one thread.
final class FolderChoice {
    private final TimelineSearch search;
    private final LineageWatch lineage;
    private final Set<TimelineId> passed = new HashSet<>();
    // Failing attempts repeat one claim, and so leave only one folder.
    private Optional<Head> attempted = Optional.empty();

    /// A folder, and the head with which it must begin.
    record Claimed(Timeline timeline, Head head) {}

    FolderChoice(TimelineSearch search, LineageWatch lineage) {
        this.search = search;
        this.lineage = lineage;
    }

    /// Empty if another member is in the way. It may be of this cluster, so search for its timeline before a retry.
    ///
    /// @param current a first head at the end of the log
    Optional<Claimed> claim(Head current) throws IOException {
        Head head = attempted
                .filter(earlier -> search.log().relationTo(earlier.point()) == Relation.CONTAINED)
                .orElse(current);
        String own = ClaimFolder.nameFor(head);
        Timeline timeline = search.open(lineage.unmentioned(afterLastUsed()));
        while (!timeline.claims().names().stream().allMatch(own::equals)) {
            if (passed.add(timeline.id())) {
                return Optional.empty();
            }
            timeline = search.open(lineage.unmentioned(timeline.id().next()));
        }
        attempted = Optional.of(head);
        TimelineId id = timeline.id();
        List<String> claims = timeline.claims().add(own);
        if (claims.size() > 1) {
            // All may have lost. One goes ahead, or they could meet again in each folder.
            if (claims.getFirst().equals(own)) {
                passed.add(id);
            }
            return Optional.empty();
        }
        // 0.3.0 begins without a claim. And while this one was delayed, a timeline may have begun here and expired.
        return timeline.isUnused() && lineage.unmentioned(id).equals(id)
                ? Optional.of(new Claimed(timeline, head))
                : Optional.empty();
    }

    /// Call with each head that the member's log contains. No timeline should begin before it.
    void saw(Head head) {
        attempted = attempted.filter(earlier -> earlier.index() > head.index());
    }

    private TimelineId afterLastUsed() throws IOException {
        for (TimelineId id : search.timelines().reversed()) {
            if (!search.open(id).isUnused()) {
                return id.next();
            }
        }
        return search.first();
    }
}

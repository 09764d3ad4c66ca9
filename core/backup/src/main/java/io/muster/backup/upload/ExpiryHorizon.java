package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides how much of one timeline has expired, although its dates or the present clock may be wrong. It lasts across
/// the [UpkeepRun]s, and is for one of them at a time.
///
/// - Expiry follows the log, and stops at the first object within the retention. So a date that is too early deletes
///   nothing before it. A date in the future stops nothing, or it could keep the whole timeline for years.
/// - History goes only after it has looked expired for a 24th of its length, by the monotonic clock. So a clock that
///   is ahead for some minutes costs at most as many times 24 minutes of the oldest history.
final class ExpiryHorizon {
    private static final int SPEED = 24;

    private final Timeline timeline;
    private final Duration retention;
    // By snapshot: the latest date of the changes since the previous snapshot.
    private final Map<Full, Instant> latestChanges = new HashMap<>();
    // When the history before a snapshot, or another timeline, may go.
    private final Map<Full, Long> releases = new HashMap<>();
    private final Map<TimelineId, Long> timelineReleases = new HashMap<>();
    private boolean forked;

    ExpiryHorizon(Timeline timeline, Duration retention) {
        this.timeline = timeline;
        this.retention = retention;
    }

    /// The base of the oldest state to keep, if that snapshot is older than the retention.
    ///
    /// @param snapshots oldest first
    Optional<Full> base(List<Full> snapshots, Instant now, long nanos) throws IOException {
        List<Full> due = due(snapshots, now);
        latestChanges.keySet().retainAll(snapshots);
        releases.keySet().retainAll(due);
        Optional<Full> base = Optional.empty();
        long previous = nanos;
        for (int i = 0; i < due.size(); i++) {
            long delay = i == 0 ? 0 : delay(span(due.get(i - 1), due.get(i)));
            long start = Math.max(previous - nanos, 0);
            // No more than the retention is ever promised, so a shorter one soon frees the space.
            previous = releases.computeIfAbsent(due.get(i), _ -> nanos + Math.min(start + delay, delay(retention)));
            if (previous - nanos > 0) {
                continue;
            }
            if (isOld(due.get(i).time(), now)) {
                base = Optional.of(due.get(i));
            }
        }
        return base;
    }

    /// Those of the other timelines that have looked expired for long enough.
    List<TimelineId> released(List<TimelineId> due, long nanos) {
        timelineReleases.keySet().retainAll(due);
        due.forEach(id -> timelineReleases.putIfAbsent(id, nanos + delay(retention)));
        return due.stream()
                .filter(id -> timelineReleases.getOrDefault(id, nanos) - nanos <= 0)
                .toList();
    }

    /// Whether the objects that were about to expire are from several logs.
    boolean hasFoundFork() {
        return forked;
    }

    boolean isOld(Instant date, Instant now) {
        return !retention.isZero() && date.isBefore(now.minus(retention));
    }

    boolean isRetained(Instant date, Instant now) {
        return !isOld(date, now) && !date.isAfter(now);
    }

    // The snapshots before which no object is within the retention, up to the last old snapshot.
    private List<Full> due(List<Full> snapshots, Instant now) throws IOException {
        List<Full> candidates =
                snapshots.stream().takeWhile(each -> !isRetained(each.time(), now)).toList().reversed().stream()
                        .dropWhile(each -> !isOld(each.time(), now))
                        .toList()
                        .reversed();
        for (int i = 0; i < candidates.size(); i++) {
            Instant latest = latestChange(candidates.subList(Math.max(0, i - 1), i + 1), now);
            if (forked || (i > 0 && isRetained(latest, now))) {
                return candidates.subList(0, i);
            }
        }
        return candidates;
    }

    /// @param ends the previous snapshot, if there is one, and the snapshot up to which to list
    private Instant latestChange(List<Full> ends, Instant now) throws IOException {
        Full last = ends.getLast();
        Instant latest = latestChanges.get(last);
        if (latest == null) {
            List<Changes> changes = timeline.changesBetween(
                    ends.size() == 1 ? -1 : ends.getFirst().index() - 1, last.index() + 1);
            forked |= timeline.areForked(ends, changes);
            latest = changes.stream()
                    .map(Changes::time)
                    .filter(time -> !time.isAfter(now))
                    .max(Comparator.naturalOrder())
                    .orElse(Instant.MIN);
            latestChanges.put(last, latest);
        }
        return latest;
    }

    // If the dates are implausible, the longest time between two snapshots counts.
    private static Duration span(Full from, Full to) {
        Duration span = Duration.between(from.time(), to.time());
        return span.isNegative() || span.compareTo(UpkeepRun.MAX_SNAPSHOT_AGE) > 0 ? UpkeepRun.MAX_SNAPSHOT_AGE : span;
    }

    private static long delay(Duration history) {
        return history.dividedBy(SPEED).toNanos();
    }
}

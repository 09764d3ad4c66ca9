package io.muster.backup.upload;

import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Schedules the [UpkeepRun]s of the member that uploads, one at a time. For the uploader's thread, except [#await]
/// and [#cancel].
final class Upkeep {
    private static final int LAGS_BETWEEN_RUNS = 30;
    private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

    private final BackupSource source;
    private final BackupHealth health;
    // For the present timeline. It outlasts the turns of other members, or frequent elections would let nothing expire.
    private final Map<TimelineId, ExpiryHorizon> horizons = new HashMap<>();
    private volatile @Nullable Started current;
    private volatile long dueNanos;
    private Optional<Boolean> announced = Optional.empty();

    private record Started(TimelineId timeline, UpkeepRun run, BackupHost.Worker thread) {}

    Upkeep(BackupSource source, BackupHealth health) {
        this.source = source;
        this.health = health;
    }

    /// Call only with a head that the member's log continues.
    void startIfDue(Timeline timeline, Head head) {
        Started last = current;
        if (last != null) {
            boolean valid = last.timeline.equals(timeline.id()) && !last.run.isCancelled();
            if (!valid) {
                last.run.cancel();
            }
            if (last.thread.isAlive() || (valid && source.nanoTime() - dueNanos < 0)) {
                return;
            }
        }
        horizons.keySet().retainAll(Set.of(timeline.id()));
        ExpiryHorizon horizon = horizons.computeIfAbsent(
                timeline.id(),
                _ -> new ExpiryHorizon(timeline, source.settings().retention()));
        UpkeepRun run = new UpkeepRun(source, health, timeline, head, horizon);
        announced = Optional.of(head.restorable());
        current = new Started(timeline.id(), run, source.host().start("backup-upkeep", () -> perform(run)));
    }

    /// What the last run has found; until then, what the head says.
    boolean isRestorable(Timeline timeline, Head head) {
        Started last = current;
        return (last != null && last.timeline.equals(timeline.id()))
                ? last.run.restorable().orElse(head.restorable())
                : head.restorable();
    }

    /// Call with each head that the member's log contains.
    void saw(Timeline timeline, Head head) {
        Started last = current;
        if (last != null && last.timeline.equals(timeline.id())) {
            last.run.advanceTo(head);
        }
    }

    /// Whether the last run has found objects of another log in the timeline.
    boolean hasFoundFork(Timeline timeline) {
        Started last = current;
        return last != null && last.timeline.equals(timeline.id()) && last.run.hasFoundFork();
    }

    /// Whether [#isRestorable] has changed since the last call.
    boolean takeNews() {
        Optional<Boolean> found = Optional.ofNullable(current).flatMap(last -> last.run.restorable());
        if (found.isEmpty() || found.equals(announced)) {
            return false;
        }
        announced = found;
        return true;
    }

    /// Call while another member uploads. A snapshot continues, or frequent elections would let none complete.
    void relieve() {
        Started last = current;
        if (last != null && !last.thread.isAlive()) {
            current = null;
            health.relieved();
        }
    }

    void await(Duration limit) throws InterruptedException {
        Started last = current;
        if (last != null) {
            var _ = source.await(last.thread.ended(), limit);
        }
    }

    void cancel() {
        Optional.ofNullable(current).ifPresent(last -> last.run.cancel());
    }

    private void perform(UpkeepRun run) {
        long began = source.nanoTime();
        // A target that fails at the end of each snapshot must not keep the member busy.
        long pause = run.perform() ? LAGS_BETWEEN_RUNS * source.lagNanos() : 2 * (source.nanoTime() - began);
        Duration retention = source.settings().retention();
        dueNanos = source.nanoTime()
                + Math.min(Math.min(pause, MAX_PAUSE_NANOS), retention.isZero() ? pause : retention.toNanos() / 2);
    }
}

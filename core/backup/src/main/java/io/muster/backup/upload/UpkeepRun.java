package io.muster.backup.upload;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Chain;
import io.muster.backup.format.Head;
import io.muster.backup.format.StateCheck;
import io.muster.backup.format.Timeline;
import io.muster.backup.upload.BackupHealth.Job;
import io.muster.member.replica.AppliedState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a timeline's newest state has all its objects, deletes expired ones, and uploads a snapshot if one is
/// due. Changes are uploaded meanwhile.
final class UpkeepRun {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final Duration MAX_SNAPSHOT_AGE = Duration.ofDays(1);
    // Applying this much takes a restore a minute or two.
    private static final long MIN_CHANGED_BYTES = 256 << 20;
    private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();

    private final BackupSource source;
    private final BackupHealth health;
    private final Timeline timeline;
    private final Head head;
    private volatile @Nullable Boolean restorable;
    private volatile boolean cancelled;
    private long reportedNanos;

    UpkeepRun(BackupSource source, BackupHealth health, Timeline timeline, Head head) {
        this.source = source;
        this.health = health;
        this.timeline = timeline;
        this.head = head;
        this.reportedNanos = source.nanoTime();
    }

    /// Empty while it is unknown.
    Optional<Boolean> restorable() {
        return cancelled ? Optional.empty() : Optional.ofNullable(restorable);
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    /// Returns false if it must be repeated soon.
    boolean perform() {
        try {
            List<Full> snapshots = timeline.snapshots();
            Optional<Chain> newest = completeChain(snapshots);
            restorable = newest.isPresent();
            // First, because the target may be full.
            cleanUp(newest.isPresent() ? snapshots : List.of());
            if (newest.map(this::isOutdated).orElse(true)) {
                uploadSnapshot();
                restorable = true;
            }
            health.succeeded(Job.SNAPSHOT);
            return true;
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (!cancelled) {
                health.failed(Job.SNAPSHOT, e);
            }
            return false;
        }
    }

    private Optional<Chain> completeChain(List<Full> snapshots) throws IOException {
        if (snapshots.isEmpty()) {
            return Optional.empty();
        }
        Chain chain = Chain.from(
                snapshots.getLast(), timeline.changesAfter(snapshots.getLast().index()));
        if (chain.last().index() >= head.index()) {
            return Optional.of(chain);
        }
        LOG.warn("the backup lacks the changes after {}, so it needs a new snapshot", timeline.name(chain.last()));
        return Optional.empty();
    }

    private boolean isOutdated(Chain chain) {
        Duration retention = source.settings().retention();
        Duration age = Duration.between(chain.snapshot().time(), source.clock().instant())
                .abs();
        return age.compareTo(MAX_SNAPSHOT_AGE) > 0
                || (!retention.isZero() && age.compareTo(retention) > 0)
                || chain.changedBytes()
                        > Math.max(MIN_CHANGED_BYTES, chain.snapshot().size());
    }

    private void cleanUp(List<Full> snapshots) {
        try {
            new Expiry(timeline, source.settings().retention(), source.clock().instant()).run(snapshots);
            health.succeeded(Job.RETENTION);
        } catch (IOException e) {
            health.failed(Job.RETENTION, e);
        }
    }

    private void uploadSnapshot() throws IOException, InterruptedException {
        try (AppliedState state = source.log().state()) {
            Full object = new Full(
                    state.index(),
                    BackupObject.roundUp(source.clock().instant()),
                    StateCheck.of(state).revision(),
                    timeline.key().isPresent(),
                    0);
            timeline.put(object, state, source.origin(), (_, bytes, _) -> report(bytes));
            LOG.info("uploaded the backup snapshot {}", timeline.name(object));
        }
    }

    private void report(long bytes) {
        if (cancelled) {
            throw new CancellationException();
        }
        if (source.nanoTime() - reportedNanos > REPORT_NANOS) {
            reportedNanos = source.nanoTime();
            LOG.info("uploading a backup snapshot, {} MiB so far", bytes >> 20);
        }
    }
}

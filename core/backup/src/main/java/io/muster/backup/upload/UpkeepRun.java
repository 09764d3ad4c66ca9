package io.muster.backup.upload;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Chain;
import io.muster.backup.format.Head;
import io.muster.backup.format.StateCheck;
import io.muster.backup.format.Timeline;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.start.SupersessionRecords;
import io.muster.backup.upload.BackupHealth.Job;
import io.muster.common.os.Reason;
import io.muster.member.replica.AppliedState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a timeline's newest state has all its objects and none of another log, deletes expired ones, and
/// uploads a snapshot if one is due. Changes are uploaded meanwhile.
final class UpkeepRun {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    static final Duration MAX_SNAPSHOT_AGE = Duration.ofDays(1);
    // Applying this much takes a restore a minute or two.
    private static final long MIN_CHANGED_BYTES = 256 << 20;
    private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();

    private final BackupSource source;
    private final BackupHealth health;
    private final Timeline timeline;
    private final ExpiryHorizon horizon;
    private volatile Head head;

    private volatile boolean forked;
    private volatile @Nullable Boolean restorable;
    private volatile boolean cancelled;
    private long reportedNanos;

    UpkeepRun(BackupSource source, BackupHealth health, Timeline timeline, Head head, ExpiryHorizon horizon) {
        this.source = source;
        this.health = health;
        this.timeline = timeline;
        this.head = head;
        this.horizon = horizon;
        this.reportedNanos = source.nanoTime();
    }

    /// Empty while it is unknown.
    Optional<Boolean> restorable() {
        return cancelled ? Optional.empty() : Optional.ofNullable(restorable);
    }

    boolean hasFoundFork() {
        return forked;
    }

    /// Takes a later head that the member's log contains.
    void advanceTo(Head later) {
        head = later;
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
            long end = head.index();
            List<Full> snapshots = timeline.snapshots();
            List<Changes> changes = timeline.changesAfter(
                    snapshots.isEmpty() ? 0 : snapshots.getLast().index() - 1);
            var expiry = new Expiry(timeline, horizon, source.clock().instant(), source.nanoTime());
            Optional<Full> base = horizon.base(snapshots, expiry.now(), expiry.nanos());
            if (horizon.hasFoundFork()
                    || timeline.areForked(snapshots.reversed().stream().limit(1).toList(), changes)) {
                // The uploader leaves the timeline, and nothing in it expires.
                forked = true;
                return true;
            }
            Optional<Chain> newest = completeChain(snapshots, changes, end);
            restorable = newest.isPresent();
            // First, because the target may be full.
            cleanUp(expiry, newest.isPresent() ? snapshots : List.of(), base);
            deleteOldHeads(base);
            if (newest.map(this::isOutdated).orElse(true)) {
                if (timeline.recentBranches(-1).size() > 1) {
                    forked = true;
                    return true;
                }
                uploadSnapshot();
                restorable = true;
                new LineageReader(timeline.store(), timeline.key())
                        .records()
                        .renew(timeline.id(), source.clock().instant());
                renewSupersessions();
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

    // A write-once target refuses the new copies, and keeps the records.
    private void renewSupersessions() {
        try {
            new SupersessionRecords(timeline.store(), timeline.key()).renew();
        } catch (IOException refusal) {
            LOG.debug("cannot renew the records of successions: {}", Reason.of(refusal));
        }
    }

    // Nothing needs old heads, and they are small. So it is no fault if the target keeps them.
    private void deleteOldHeads(Optional<Full> expired) {
        try {
            timeline.heads().deleteOld();
        } catch (IOException refusal) {
            LOG.debug("cannot delete old heads: {}", Reason.of(refusal));
            // A retention lock releases the oldest objects first.
            try {

                if (expired.isPresent()) {
                    timeline.heads()
                            .deleteBefore(expired.get().index(), expired.get().time());
                }
            } catch (IOException e) {
                LOG.debug("cannot delete expired heads: {}", Reason.of(e));
            }
        }
    }

    private Optional<Chain> completeChain(List<Full> snapshots, List<Changes> changes, long end) {
        if (snapshots.isEmpty()) {
            return Optional.empty();
        }
        Chain chain = Chain.from(snapshots.getLast(), changes);
        if (chain.last().index() >= end) {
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

    private void cleanUp(Expiry expiry, List<Full> snapshots, Optional<Full> base) {
        try {
            expiry.run(snapshots, base);
            health.succeeded(Job.RETENTION);
        } catch (IOException e) {
            health.failed(Job.RETENTION, e);
        }
    }

    private void uploadSnapshot() throws IOException, InterruptedException {
        Head uploaded = head;
        try (AppliedState state = source.log().state()) {
            Instant time = BackupObject.roundUp(source.clock().instant());
            OwnLog log = new OwnLog(source);
            var own = new OwnLog.Position(log.pointOf(state), StateCheck.of(state));
            if (uploaded.isAppendOnly() && !own.point().isKnown()) {
                throw new IOException("the member has applied no entry since it loaded a snapshot");
            }
            // Only the changes up to a snapshot show to which log it belongs.
            while (uploaded.index() < own.point().index()) {
                uploaded = new ChangeUpload(timeline, log).next(uploaded, own);
                Head latest = head;
                uploaded = latest.index() > uploaded.index() ? latest : uploaded;
            }
            Full object = new Full(
                    own.point().index(),
                    time,
                    own.check().revision(),
                    timeline.key().isPresent(),
                    0,
                    uploaded.isAppendOnly() ? own.point().fingerprint() : 0);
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

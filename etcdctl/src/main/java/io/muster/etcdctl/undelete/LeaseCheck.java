package io.muster.etcdctl.undelete;

import io.muster.backup.deletion.BackupWait;
import io.muster.backup.deletion.LeaseReuse;
import io.muster.backup.deletion.PastKeys;
import io.muster.backup.restore.PastState;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether a v3 key may return with its lease. The lease must live, and the log from the past state to the
/// present must show that it is the same one.
public final class LeaseCheck {
    static final KeyOutcome ENDED = KeyOutcome.skipped("its lease has ended");

    // The client that is next in line may hold the lock by now, and the former holder will not delete its key again.
    private static final KeyOutcome LOCK = KeyOutcome.skipped("it is the key of a lock or an election");
    private static final KeyOutcome REUSED = KeyOutcome.skipped("its lease has ended, and another one has the ID");
    private static final KeyOutcome OTHER_TIMELINE =
            KeyOutcome.skipped("the cluster has left this timeline, so the lease with its ID may be another one");
    private static final KeyOutcome BEHIND = KeyOutcome.failed("the backup does not reach the present, so the lease"
            + " with its ID may be another one; see etcdctl doctor");
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_KNOWN = 10_000;

    private final V3Requests cluster;
    private final PastState past;
    private final PastKeys keys;
    private final boolean continued;
    private final BoltSnapshot.Observer progress;
    private final Map<Long, Optional<KeyOutcome>> known = new HashMap<>();
    private boolean hasReadLog;

    /// Null if the log does not reach the present.
    private @Nullable LeaseReuse reuse;

    /// @param continued false if the cluster is known not to write the timeline of the past state any more
    public LeaseCheck(
            V3Requests cluster, PastState past, PastKeys keys, boolean continued, BoltSnapshot.Observer progress) {
        this.cluster = cluster;
        this.past = past;
        this.keys = keys;
        this.continued = continued;
        this.progress = progress;
    }

    /// Why the key must not return; empty if it may. A lease that ends later makes the write itself fail.
    Optional<KeyOutcome> objection(KeyValue key) throws KeyspaceFailure, IOException, InterruptedException {
        if (key.getLease() == 0) {
            return Optional.empty();
        }
        if (isLock(key)) {
            return Optional.of(LOCK);
        }
        if (known.size() >= MAX_KNOWN) {
            known.clear();
        }
        Optional<KeyOutcome> objection = known.containsKey(key.getLease())
                ? known.getOrDefault(key.getLease(), Optional.empty())
                : objection(key.getLease());
        known.put(key.getLease(), objection);
        return objection;
    }

    private Optional<KeyOutcome> objection(long lease) throws KeyspaceFailure, IOException, InterruptedException {
        LeaseTimeToLiveResponse now = cluster.require(
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build(), LeaseTimeToLiveResponse.class);
        if (now.getTTL() < 0) {
            return Optional.of(ENDED);
        }
        if (now.getGrantedTTL() != keys.grantedTtl(lease)) {
            return Optional.of(REUSED);
        }
        if (!continued) {
            return Optional.of(OTHER_TIMELINE);
        }
        if (!hasReadLog) {
            reuse = readLog();
            hasReadLog = true;
        }
        if (reuse == null) {
            return Optional.of(BEHIND);
        }
        return reuse.ids().contains(lease) ? Optional.of(REUSED) : Optional.empty();
    }

    // Indexes repeat after a restore. Only a new head shows that the cluster still writes this timeline.
    private @Nullable LeaseReuse readLog() throws KeyspaceFailure, IOException, InterruptedException {
        long present = cluster.require(StatusRequest.getDefaultInstance(), StatusResponse.class)
                .getRaftIndex();
        if (!new BackupWait(past.inventory()).until(head -> head.index() >= present, BACKUP_TIMEOUT)) {
            return null;
        }
        LeaseReuse found = LeaseReuse.after(past.listedAgain(), keys, progress);
        return found.through() >= present ? found : null;
    }

    /// Whether the key is `NAME/LEASE`, as those of the lock and election services and of Go's `concurrency` are.
    private static boolean isLock(KeyValue key) {
        String name = key.getKey().toString(StandardCharsets.ISO_8859_1);
        String last = name.substring(name.lastIndexOf('/') + 1).replaceFirst("^0+", "");
        return last.equalsIgnoreCase(Long.toString(key.getLease(), 16))
                || last.equalsIgnoreCase(Long.toHexString(key.getLease()));
    }
}

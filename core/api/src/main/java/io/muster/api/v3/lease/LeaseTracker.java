package io.muster.api.v3.lease;

import io.muster.api.v3.call.V3Context;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.lease.Leases;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps [LeaseTimers] in step with the store. A timer starts when this member sees the stamp, which is after the
/// client sent it, so no lease expires early.
final class LeaseTracker implements V3Log.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseTracker.class);

    // Timers of revoked leases are dropped once they are the majority, and more than this.
    private static final int STALE_TIMERS = 1000;

    private final V3Context context;
    private final LeaseTimers timers;
    private final JobStatus status;
    private final AtomicBoolean changed = new AtomicBoolean(true);
    private final AtomicBoolean replaced = new AtomicBoolean(true);
    private volatile boolean reading;
    private volatile long count;
    private long stamp;

    LeaseTracker(V3Context context, LeaseTimers timers) {
        this.context = context;
        this.timers = timers;
        this.status = context.job(BackgroundJob.LEASE_EXPIRY);
    }

    @Override
    public void applied(List<Revision> revisions, MvccState state) {
        changed.set(true);
    }

    @Override
    public EventDetail wantedEvents() {
        return EventDetail.NONE;
    }

    @Override
    public void replaced(MvccState state) {
        replaced.set(true);
        changed.set(true);
    }

    /// The number of leases a moment ago.
    long count() {
        return count;
    }

    long millis() {
        return Math.floorDiv(context.scheduler().nanoTime(), 1_000_000);
    }

    void tick() {
        if (!reading && changed.getAndSet(false)) {
            reading = true;
            context.readers().execute(this::read);
        }
    }

    private void read() {
        boolean reload = replaced.getAndSet(false);
        try (MvccView view = context.log().view()) {
            TableReader tables = view.tables();
            Leases.Totals totals = Leases.totals(tables);
            long now = millis();
            if (reload || totals.stamp() != stamp) {
                Leases.forEachAfter(tables, reload ? 0 : stamp, lease -> timers.start(lease, now));
            }
            stamp = totals.stamp();
            count = totals.count();
            status.succeeded();
            if (timers.size() > 2 * count + STALE_TIMERS) {
                timers.retain(id -> Leases.exists(tables, id));
            }
        } catch (DamagedStoreException e) {
            context.log().halt(e);
        } catch (RuntimeException e) {
            if (!(e instanceof BackendClosedException)) {
                LOG.warn("cannot read the leases, so new ones do not expire; retrying: {}", e.toString());
                status.failedSeverely(
                        "cannot read the leases, so new ones do not expire: "
                                + e.getClass().getSimpleName(),
                        "read the member's log, and restart it");
            }
            replaced.compareAndSet(false, reload);
            changed.set(true);
        } finally {
            reading = false;
        }
    }
}

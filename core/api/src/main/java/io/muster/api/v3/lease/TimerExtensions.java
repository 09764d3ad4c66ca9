package io.muster.api.v3.lease;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.Leases;
import java.util.function.Consumer;

/// Extends this member's timers for keepalives that are overdue in the log.
final class TimerExtensions implements V3Log.LeaseExtender {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final V3Context context;
    private final LeaseTimers timers;
    private final LeaseTracker tracker;

    // Up to this stamp, a former process of this member may have reported an expiry that is not committed yet.
    private volatile long inheritedStamp = UNKNOWN;
    private volatile boolean reading;

    TimerExtensions(V3Context context, LeaseTimers timers, LeaseTracker tracker) {
        this.context = context;
        this.timers = timers;
        this.tracker = tracker;
    }

    void tick() {
        // Before the first v3 write, a read might raise the cluster version.
        if (inheritedStamp == UNKNOWN
                && !reading
                && (tracker.count() > 0 || context.log().state().revision() > 1)
                && context.member().status().leaderId() != 0) {
            reading = true;
            var _ = context.read(
                            V3Context.MEMBER,
                            true,
                            view -> Result.of(Leases.totals(view.tables()).stamp()))
                    .whenComplete((stamp, _) -> {
                        if (stamp instanceof Result.Ok<Long> ok) {
                            inheritedStamp = ok.value();
                        }
                        reading = false;
                    });
        }
        context.log().relayKeepAlives(this);
    }

    @Override
    public void extend(V3Command keepAlive, Consumer<LeaseKeepAliveResponse> then) {
        if (inheritedStamp != UNKNOWN) {
            var _ = context.read(keepAlive.getIdentity(), false, view -> extend(keepAlive, view))
                    .thenAccept(result -> {
                        if (result instanceof Result.Ok<LeaseKeepAliveResponse> ok) {
                            then.accept(ok.value());
                        }
                    });
        }
    }

    private Result<LeaseKeepAliveResponse> extend(V3Command keepAlive, MvccView view) {
        StoredLease lease =
                Leases.find(view.tables(), keepAlive.getLease().getKeepAlive().getID());
        if (lease == null
                || lease.getStamp() <= inheritedStamp
                || view.state().auth().check(keepAlive, view.tables()) != null
                || !timers.extend(lease, tracker.millis())) {
            return V3Error.LEASE_NOT_FOUND.result();
        }
        return Result.of(LeaseKeepAliveResponse.newBuilder()
                .setHeader(context.header(view.state().revision()))
                .setID(lease.getId())
                .setTTL(lease.getTtl())
                .build());
    }
}

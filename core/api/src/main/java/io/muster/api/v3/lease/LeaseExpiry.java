package io.muster.api.v3.lease;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.muster.api.v3.call.V3Context;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.LeaseTimeLeft;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmType;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Notices outages on every member, and reports expired leases and checkpoints on the leader.
final class LeaseExpiry {
    private static final int REPORTS_AT_ONCE = 1000;

    // A longer time between two ticks means that the process was paused.
    private static final long PAUSE_MILLIS = 2000;
    // A stall of all disks causes no election, but keepalives time out.
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private final V3Context context;
    private final LeaseTimers timers;
    private final LongSupplier clock;
    private final Counter expired;
    private final JobStatus job;

    // The term and the time of the last tick at which the member had a leader.
    private long term;
    private long servedMillis;
    private boolean paused;
    private volatile boolean interrupted;

    private volatile boolean underWay;
    private volatile boolean writesFail;

    LeaseExpiry(V3Context context, LeaseTimers timers, LongSupplier clock) {
        this.context = context;
        this.timers = timers;
        this.clock = clock;
        this.job = context.job(BackgroundJob.LEASE_EXPIRY);
        this.expired = Counter.builder("etcd.debugging.server.lease.expired")
                .description("leases that expired while this member was the leader")
                .register(context.meters());
        this.servedMillis = clock.getAsLong();
    }

    /// The whole seconds that a lease has left, with the time that the next tick will add for an outage or a pause.
    synchronized long remaining(StoredLease lease) {
        long now = clock.getAsLong();
        return hadOutage(context.member().status(), now)
                ? timers.remainingAfter(lease, now, now - servedMillis)
                : timers.remaining(lease, paused ? servedMillis : now);
    }

    synchronized void tick() {
        RaftStatus status = context.member().status();
        boolean leads = status.role() == MemberRole.LEADER;
        if (leads && context.log().stall().compareTo(OUTAGE) > 0) {
            writesFail = true;
        }
        if (leads && writesFail) {
            job.failed(
                    "leases do not expire, because the leader's v3 writes fail",
                    "free disk space or memory, or relieve the slow disks; the leases then get the lost time back");
        } else {
            job.succeeded();
        }
        if (status.leaderId() == 0 || (leads && writesFail)) {
            interrupted = true;
            if (leads && !underWay) {
                probe();
            }
            return;
        }
        long now = clock.getAsLong();
        if (context.log().wasPaused()) {
            paused = true;
            return;
        }
        if (hadOutage(status, now)) {
            timers.resume(now, now - servedMillis);
        } else if (paused) {
            timers.postpone(now, now - servedMillis);
        }
        paused = false;
        interrupted = false;
        term = status.term();
        servedMillis = now;
        if (leads && !underWay && !isCorrupt()) {
            List<LeaseTimeLeft> due = timers.due(now, REPORTS_AT_ONCE);
            if (!due.isEmpty()) {
                report(due, term);
            }
        }
    }

    private boolean hadOutage(RaftStatus status, long now) {
        // A follower that has just started does not know whether there was an outage.
        boolean knows = term != 0 || status.role() == MemberRole.LEADER;
        return knows && (interrupted || status.term() != term || (!paused && now - servedMillis > PAUSE_MILLIS));
    }

    // A deposed leader's clients cannot send keepalives, so a quorum must first confirm that it still leads.
    private void report(List<LeaseTimeLeft> due, long inTerm) {
        underWay = true;
        var _ = context.log()
                .linearize()
                .thenCompose(confirmed -> {
                    if (!(confirmed instanceof Result.Ok)
                            || interrupted
                            || !context.isLeader()
                            || isCorrupt()
                            || context.member().status().term() != inTerm) {
                        writesFail = confirmed instanceof Result.Failed;
                        return CompletableFuture.allOf();
                    }
                    return CompletableFuture.allOf(
                            due.stream().map(this::report).toArray(CompletableFuture<?>[]::new));
                })
                .whenComplete((_, _) -> underWay = false);
    }

    private CompletableFuture<Void> report(LeaseTimeLeft report) {
        return propose(report).thenAccept(result -> {
            if (!isApplied(result)) {
                writesFail = true;
            } else if (!result.equals(V3Error.CORRUPT.result())
                    && (report.getRemainingTtl() == 0 || result instanceof Result.Failed)) {
                timers.remove(report.getId(), report.getStamp());
                expired.increment(result instanceof Result.Ok ? 1 : 0);
            }
        });
    }

    // While writes fail, for example on a full disk, keepalives fail too. No lease has ID 0.
    private void probe() {
        underWay = true;
        var _ = propose(LeaseTimeLeft.getDefaultInstance()).thenAccept(result -> {
            writesFail = !isApplied(result);
            underWay = false;
        });
    }

    private CompletableFuture<Result<Message>> propose(LeaseTimeLeft report) {
        var command = V3Command.newBuilder().setLease(LeaseCommand.newBuilder().setTimeLeft(report));
        return context.propose(command, V3Context.MEMBER, Message.class);
    }

    private static boolean isApplied(Result<Message> result) {
        return !(result instanceof Result.Failed<Message> failed)
                || failed.error().equals(V3Error.LEASE_NOT_FOUND)
                || failed.error().equals(V3Error.CORRUPT);
    }

    // The timers keep running during the alarm, so overdue leases expire as soon as it is disarmed.
    private boolean isCorrupt() {
        return context.log().state().alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    }
}

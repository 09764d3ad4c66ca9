package io.muster.keyspace.server.succession;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.server.succession.HeartbeatRenewal.Outcome;
import io.muster.keyspace.server.succession.LocalMember.Role;
import io.muster.member.Member;
import io.muster.member.backup.Supersession;
import io.muster.member.replica.RequestGate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job of a running member with `--backup-restore-after`. It watches the register and the backup target
/// for a succession, each independently and also without a quorum. A [HeartbeatRenewal] does the writing.
public final class HeartbeatJob implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatJob.class);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final int OVERTAKEN_MAX = 3;
    private static final int TARGET_FAILURES_MAX = 3;

    /// The job's access to the world outside its member.
    ///
    /// @param target lists the target's records; one attempt with a time limit, which must not block
    public record Setup(
            HeartbeatRegister register,
            Supplier<CompletableFuture<List<Supersession>>> target,
            Duration restoreAfter,
            InstantSource clock) {}

    private final LocalMember member;
    private final Setup setup;
    private final Duration watch;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private final JobStatus status;
    private final HeartbeatRenewal renewal;
    private final WakeGate gate;
    private final WaitingMachines waiting;
    private final CompletableFuture<Long> ended = new CompletableFuture<>();

    // Only the loop uses these.
    private final Set<Long> superseded = new LinkedHashSet<>();
    private Role role = Role.DETACHED;
    private boolean reading;
    private boolean listing;
    private boolean confirming;
    private long due;
    private long targetDue;
    private int failures;
    private int targetFailures;

    HeartbeatJob(LocalMember member, Scheduler scheduler, Setup setup) {
        this.member = member;
        this.setup = setup;
        this.watch = new HeartbeatTiming(setup.restoreAfter()).watch();
        this.scheduler = scheduler;
        this.status = member.conditions().add(BackgroundJob.HEARTBEAT);
        this.gate = new WakeGate(scheduler::nanoTime, setup.clock(), setup.restoreAfter());
        this.loop = scheduler.newLoop("heartbeat", fault -> {
            LOG.error("the job that renews the cluster's heartbeat has failed", fault);
            status.died(fault);
            gate.abandon();
        });
        this.renewal = new HeartbeatRenewal(member, setup, scheduler, loop, superseded);
        this.waiting = new WaitingMachines(member.conditions().add(BackgroundJob.HEARTBEAT), setup.restoreAfter());
        this.due = scheduler.nanoTime();
        this.targetDue = due;
    }

    /// Call before the member reports its vitals, which say whether it has this job.
    public static HeartbeatJob of(Member member, Setup setup) {
        HeartbeatRegister signed =
                setup.register().withCredential(() -> member.cluster().tokenCredential());
        var job = new HeartbeatJob(
                new RaftMember(member),
                member.scheduler(),
                new Setup(signed, setup.target(), setup.restoreAfter(), setup.clock()));
        member.guardWith(job.gate());
        return job;
    }

    RequestGate gate() {
        return gate;
    }

    public void start() {
        loop.repeat(this::tick, TICK);

        loop.start();
    }

    /// Completes on the job's loop with the member's history, once that is superseded. It must then stop.
    public CompletableFuture<Long> superseded() {
        return ended;
    }

    /// The time since this member saw a new heartbeat of its cluster, or since its start.
    public Duration age() {
        return renewal.age();
    }

    @Override
    public void close() {
        loop.stop();
        gate.abandon();
    }

    private void tick() {
        // The member may have learned its history after the record.
        if (learn(List.of())) {
            return;
        }
        gate.tick();
        if (gate.isClosed() && !confirming) {
            confirmAfterGap();
        }
        if (!listing && (gate.isClosed() || scheduler.nanoTime() - targetDue >= 0)) {
            readTarget();
        }
        if (reading) {
            return;
        }
        Role now = member.role();
        if (now != role && now != Role.DETACHED) {
            failures = 0;
            readRegister();
        } else if (scheduler.nanoTime() - due >= 0) {
            readRegister();
        }
        role = now;
    }

    // Apart from the usual read, which may be from before the gap, and whose renewal waits at the gate.
    private void confirmAfterGap() {
        confirming = true;
        int waking = gate.waking();
        var _ = setup.register()
                .read()
                .whenComplete((found, _) -> loop.execute(() -> {
                    confirming = false;
                    if (!(found instanceof HeartbeatReading.Present present
                            && learn(present.heartbeat().superseded()))) {
                        gate.responded(WakeGate.Place.REGISTER, waking, found instanceof HeartbeatReading.Present);
                    }
                }));
    }

    private void readRegister() {
        reading = true;
        long began = scheduler.nanoTime();
        var _ = setup.register()
                .read()
                .thenComposeAsync(this::judge, loop::execute)
                .whenComplete((outcome, fault) -> loop.execute(() -> {
                    if (fault != null) {
                        throw new IllegalStateException(fault);
                    }
                    reading = false;
                    failures = outcome == Outcome.SETTLED ? 0 : failures + 1;
                    due = began + pause(outcome);
                }));
    }

    private CompletableFuture<Outcome> judge(HeartbeatReading found) {
        waiting.saw(
                found instanceof HeartbeatReading.Present own && own.heartbeat().history() == member.history()
                        ? own.heartbeat().waiting()
                        : List.of(),
                scheduler.nanoTime());
        return found instanceof HeartbeatReading.Present present
                        && learn(present.heartbeat().superseded())
                ? CompletableFuture.completedFuture(Outcome.SETTLED)
                : renewal.after(found);
    }

    // The write that came first may be a claim.
    private long pause(Outcome outcome) {
        if (outcome == Outcome.OVERTAKEN && failures <= OVERTAKEN_MAX) {
            return 0;
        }
        return failures == 0 ? watch.toNanos() : Math.min(watch.toNanos(), TICK.toNanos() << Math.min(failures, 10));
    }

    private void readTarget() {
        listing = true;
        int waking = gate.waking();
        var _ = setup.target()
                .get()
                .whenComplete((records, fault) -> loop.execute(() -> {
                    targetFailures = fault == null ? 0 : targetFailures + 1;
                    if (fault == null) {
                        status.succeeded();
                    } else if (targetFailures >= TARGET_FAILURES_MAX) {
                        status.failed(
                                "this member cannot see at the backup target whether a restore has superseded its cluster",
                                "see the findings about the backup; the member must be allowed to list the target");
                        LOG.debug("cannot list the superseded histories: {}", HeartbeatRegister.reason(fault));
                    }
                    if (fault != null
                            || !learn(
                                    records.stream().map(Supersession::history).toList())) {
                        listing = false;
                        targetDue = scheduler.nanoTime() + watch.toNanos();
                        gate.responded(WakeGate.Place.TARGET, waking, fault == null);
                    }
                }));
    }

    /// Returns whether the member's own history is superseded.
    private boolean learn(List<Long> histories) {
        superseded.addAll(histories);
        long own = member.history();
        if (own != 0 && superseded.contains(own)) {
            gate.supersede();
            ended.complete(own);
        }
        return ended.isDone();
    }
}

package io.muster.keyspace.server.succession;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.server.succession.HeartbeatReading.Present;
import io.muster.keyspace.server.succession.HeartbeatReading.Readout;
import io.muster.keyspace.server.succession.HeartbeatReading.Unreadable;
import io.muster.keyspace.server.succession.HeartbeatReading.Unverified;
import io.muster.keyspace.server.succession.LocalMember.Confirmed;
import io.muster.keyspace.server.succession.LocalMember.Obstacle;
import io.muster.keyspace.server.succession.LocalMember.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a member does about each reading of its register. For the loop of its [HeartbeatJob].
///
/// - **It reads, confirms its quorum, and replaces exactly what it has read.** So a heartbeat never
///   replaces a claim that its writer has not seen, and a member without a quorum writes none.
/// - **The leader renews.** Another member does so later, because the leader may not reach the register.
/// - **Another cluster's heartbeat is taken over only once it has stopped changing,** as after an operator's
///   restore or a forced start. That supersedes nothing: this may be a copy, and the other one cut off.
/// - **A heartbeat allows a restore only once every member was seen to stay out,** until one would not.
final class HeartbeatRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatJob.class);
    static final int FOLLOWER_RENEWALS = 2;
    // By then, a follower of the other cluster would have stepped in.
    private static final int RIVAL_RENEWALS = 4;
    private static final String NO_RESTORE = "new machines would not restore this cluster: ";
    private static final String RIVAL_REMEDY = "if one cluster is a copy of the other, stop the copy, and start it only"
            + " without --backup-restore-after. Otherwise give each cluster its own token";

    /// Whether the next reading is due as usual, or sooner.
    enum Outcome {
        SETTLED,
        FAILED,
        OVERTAKEN
    }

    private final LocalMember member;
    private final HeartbeatJob.Setup setup;
    private final HeartbeatTiming timing;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private final Set<Long> superseded;
    private final JobStatus status;
    private final long startedAt;

    // A starting member changes the nonce of a heartbeat, but only a renewal changes its time.
    private Optional<Instant> lastTime = Optional.empty();
    private long lastTimeSince;
    private @Nullable Rival rival;
    private @Nullable Obstacle obstacle;
    private boolean restorable;
    private boolean holds;
    private boolean hasWritten;
    private String logged = "";
    private volatile long renewedAt;

    /// Another cluster's heartbeat.
    ///
    /// @param mark changes whenever the other cluster writes
    /// @param live whether that has happened since this member first saw it
    private record Rival(String mark, long since, boolean live) {}

    /// The job keeps adding to the set of superseded histories.
    HeartbeatRenewal(
            LocalMember member, HeartbeatJob.Setup setup, Scheduler scheduler, EventLoop loop, Set<Long> superseded) {
        this.member = member;
        this.setup = setup;
        this.timing = new HeartbeatTiming(setup.restoreAfter());
        this.scheduler = scheduler;
        this.loop = loop;
        this.superseded = superseded;
        this.status = member.conditions().add(BackgroundJob.HEARTBEAT);
        this.startedAt = scheduler.nanoTime();
        this.renewedAt = startedAt;
        this.lastTimeSince = startedAt;
    }

    /// The time since this member saw a new heartbeat of its cluster, or since its start. For any thread.
    Duration age() {
        return since(renewedAt);
    }

    CompletableFuture<Outcome> after(HeartbeatReading reading) {
        if (reading instanceof Unreadable(String reason)) {
            return done(failed("cannot read", reason));
        }
        Readout found = (Readout) reading;
        Optional<ClusterHeartbeat> own = heartbeatIn(found).filter(last -> last.history() == member.history());
        if (!own.map(ClusterHeartbeat::time).equals(lastTime)) {
            lastTime = own.map(ClusterHeartbeat::time);
            lastTimeSince = scheduler.nanoTime();
        }
        if (member.role() == Role.DETACHED) {
            // The lack of a quorum has its own finding.
            return done(Outcome.SETTLED);
        }
        Instant time = setup.clock().instant();
        Duration turn = own.isPresent() ? timing.renewal().multipliedBy(FOLLOWER_RENEWALS) : timing.watch();
        boolean hasTurn = member.role() == Role.LEADER || since(lastTimeSince).compareTo(turn) >= 0;
        if (!hasTurn && rival == null) {
            own.ifPresent(this::accept);
            return done(Outcome.SETTLED);
        }
        return member.confirm()
                .thenComposeAsync(
                        confirmed -> confirmed
                                .map(cluster -> decide(found, cluster, time, hasTurn))
                                .orElseGet(() -> done(failed("cannot renew", "no quorum has confirmed this member"))),
                        loop::execute);
    }

    private CompletableFuture<Outcome> decide(Readout found, Confirmed cluster, Instant time, boolean hasTurn) {
        boolean foreign = isForeign(found, cluster);
        if (foreign && !hasOutlasted(found)) {
            return done(Outcome.SETTLED);
        }
        Optional<ClusterHeartbeat> own =
                heartbeatIn(found).filter(last -> !foreign && last.history() == member.history());
        if (!foreign) {
            rival = null;
        }
        obstacle = cluster.obstacle().orElse(null);
        ClusterHeartbeat next =
                next(found, cluster, time, own.map(ClusterHeartbeat::restorable).orElse(restorable));
        // Until it has written one, a member knows neither the age of the heartbeat nor that it may write.
        boolean current = hasWritten
                && own.filter(last -> saysTheSame(last, next)).isPresent()
                && setup.register().hasAllSignatures(found)
                && since(lastTimeSince).compareTo(timing.renewal()) < 0;
        if (current || !hasTurn || superseded.contains(next.history())) {
            own.ifPresent(this::accept);
            return done(restorable ? Outcome.SETTLED : Outcome.FAILED);
        }
        return setup.register()
                .replace(found, next)
                .thenApplyAsync(
                        write -> switch (write) {
                            case HeartbeatWrite.Written _ -> written(next);
                            case HeartbeatWrite.Overtaken _ -> Outcome.OVERTAKEN;
                            case HeartbeatWrite.Failed(String reason) -> failed("cannot renew", reason);
                        },
                        loop::execute);
    }

    private ClusterHeartbeat next(Readout found, Confirmed cluster, Instant time, boolean wasRestorable) {
        List<Long> listed = heartbeatIn(found).map(ClusterHeartbeat::superseded).orElse(List.of());
        return new ClusterHeartbeat(
                cluster.clusterId(),
                member.history(),
                scheduler.random(),
                setup.restoreAfter(),
                cluster.obstacle().isEmpty() && (cluster.complete() || wasRestorable),
                time,
                cluster.index(),
                cluster.targetSize(),
                cluster.peerUrls(),
                Stream.concat(superseded.stream().filter(id -> !listed.contains(id)), listed.stream())
                        .toList(),
                List.of());
    }

    private static boolean saysTheSame(ClusterHeartbeat last, ClusterHeartbeat next) {
        return last.restorable() == next.restorable()
                && last.targetSize() == next.targetSize()
                && last.peerUrls().equals(next.peerUrls())
                && last.superseded().equals(next.superseded());
    }

    // Members that run from copies of disks share a history. The ones that are behind cannot have written this.
    private boolean isForeign(Readout found, Confirmed cluster) {
        return found instanceof Unverified
                || heartbeatIn(found)
                        .filter(last -> last.history() == member.history()
                                ? last.index() > cluster.index()
                                        && !last.peerUrls().containsAll(cluster.ownUrls())
                                : !superseded.contains(last.history()))
                        .isPresent();
    }

    private boolean hasOutlasted(Readout found) {
        Optional<ClusterHeartbeat> other = heartbeatIn(found);
        String mark = other.map(last -> Long.toString(last.nonce()))
                .orElse(found.content().text());
        if (rival == null || !rival.mark().equals(mark)) {
            rival = new Rival(mark, scheduler.nanoTime(), rival != null);
        }
        Duration wait = other.map(last -> new HeartbeatTiming(last.restoreAfter()))
                .orElse(timing)
                .renewal()
                .multipliedBy(RIVAL_RENEWALS);
        if (since(rival.since()).compareTo(wait) >= 0) {
            return true;
        }
        holds = false;
        String whose = other.map(last -> "cluster " + Long.toHexString(last.clusterId()) + " (history "
                        + Long.toHexString(last.history()) + ") at " + last.peerUrls())
                .orElse("a cluster with another secret");
        if (rival.live()) {
            report(
                    true,
                    whose + " also runs, and keeps its heartbeat in "
                            + setup.register().name(),
                    RIVAL_REMEDY);
        } else {
            report(
                    false,
                    setup.register().name() + " still has the heartbeat of " + whose,
                    "wait; this cluster takes it over once it has not changed for " + wait.toSeconds() + " s");
        }
        return false;
    }

    private Outcome written(ClusterHeartbeat heartbeat) {
        rival = null;
        hasWritten = true;
        lastTime = Optional.of(heartbeat.time());
        lastTimeSince = scheduler.nanoTime();
        accept(heartbeat);
        return heartbeat.restorable() ? Outcome.SETTLED : Outcome.FAILED;
    }

    private void accept(ClusterHeartbeat heartbeat) {
        holds = true;
        renewedAt = lastTimeSince;
        restorable = heartbeat.restorable();
        if (restorable) {
            if (!logged.isEmpty()) {
                LOG.info(
                        "{} has this cluster's heartbeat, so new machines would restore it",
                        setup.register().name());
            }
            logged = "";
            obstacle = null;
            status.succeeded();
        } else if (obstacle != null) {
            report(false, obstacle.problem(), obstacle.remedy());
        } else {
            report(
                    false,
                    "not every member is known to stay out after a restore",
                    "start all members, upgrade them, and set --backup-restore-after on each");
        }
    }

    // A single lost request is no finding.
    private Outcome failed(String what, String reason) {
        if (!holds || age().compareTo(timing.renewal().multipliedBy(FOLLOWER_RENEWALS)) >= 0) {
            report(
                    false,
                    "this member " + what + " the heartbeat in "
                            + setup.register().name() + ": " + reason,
                    "check that the members reach it and may write there; they retry");
        }
        return Outcome.FAILED;
    }

    private void report(boolean error, String problem, String remedy) {
        if (error) {
            status.failedSeverely(NO_RESTORE + problem, remedy);
        } else {
            status.failed(NO_RESTORE + problem, remedy);
        }
        // A new cluster needs a moment to publish at its token, and to raise its version.
        if (!remedy.equals(logged) && since(startedAt).compareTo(timing.watch()) >= 0) {
            logged = remedy;
            LOG.warn("{}{}; {}", NO_RESTORE, problem, remedy);
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(scheduler.nanoTime() - nanos);
    }

    private static Optional<ClusterHeartbeat> heartbeatIn(Readout found) {
        return found instanceof Present present ? Optional.of(present.heartbeat()) : Optional.empty();
    }

    private static CompletableFuture<Outcome> done(Outcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }
}

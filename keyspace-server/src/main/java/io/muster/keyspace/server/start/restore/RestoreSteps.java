package io.muster.keyspace.server.start.restore;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.keyspace.server.start.backup.BackupAdvice;
import io.muster.keyspace.server.start.step.AgreementReply;
import io.muster.keyspace.server.start.step.AgreementState;
import io.muster.keyspace.server.start.step.StartEffect;
import io.muster.keyspace.server.start.step.StartInput;
import io.muster.keyspace.server.start.step.StartQuery;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.start.step.WaitCause;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatWrite;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.PeerProbe;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The wait of a server without data for a cluster that may be lost, up to the claim to succeed it. The
/// package's description has the protocol and its safety argument.
///
/// @param size the number of voters that the successor is to have
/// @param replies from every address at which the cluster or another waiting server may be, by peer URL
record RestoreSteps(StartInput in, HeartbeatReading.Present register, int size, Map<String, AgreementReply> replies) {
    private static final String SILENT = "no member responds";
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /// Ends this server's part in a restore.
    static void standDown(StartInput in) {
        StagingSteps.discard(in);
        if (in.seen().waits(WaitCause.Kind.CLUSTER_SILENT) > 0) {
            in.stopAnnouncing();
        }
    }

    static String seconds(Duration time) {
        return Math.ceilDiv(time.toMillis(), 1000) + " s";
    }

    /// @param findable whether the other waiting servers ask this one's address
    StartStep watch(boolean findable) {
        TargetState state = in.need(new StartQuery.ReadBackup());
        if (!(state instanceof TargetState.Read target)) {
            return unreadable(in, "the backup target", ((TargetState.Unreadable) state).reason());
        }
        ClusterHeartbeat heartbeat = register.heartbeat();
        var source = new RestoreSource(heartbeat, target);
        if (source.objection().isPresent()) {
            return byHand(in, replies, source.objection().get());
        }
        Optional<String> response = response();
        if (response.isPresent()) {
            // Another cause starts the time again: a member that hangs is usually about to be rebooted.
            standDown(in);
            return new StartStep.Wait(WaitCause.Kind.RESTORE_BLOCKED.cause(), response.get(), PAUSE);
        }
        WaitCause cause = WaitCause.Kind.CLUSTER_SILENT.about(
                heartbeat.nonce() ^ target.heartbeat().hashCode());
        Duration period =
                Collections.max(List.of(in.settings().restoreAfter().orElseThrow(), heartbeat.restoreAfter()));
        Duration left = period.minus(in.seen().watched(cause));
        // A running leader has renewed by now, so it meets no writes of waiting servers.
        if (left.compareTo(period.dividedBy(2)) > 0) {
            standDown(in);
        } else {
            offer(findable);
        }
        if (left.isPositive()) {
            Duration pause = Collections.min(List.of(period.dividedBy(20), PAUSE_MAX));
            return new StartStep.Wait(
                    cause,
                    SILENT + "; the backup is restored once the cluster has renewed no heartbeat for " + seconds(period)
                            + ", in " + seconds(roughly(left, period)) + " at the earliest",
                    pause);
        }
        Function<String, StartStep> blocked = reason -> new StartStep.Wait(
                cause, "the cluster has renewed no heartbeat for " + seconds(period) + ", but " + reason, PAUSE);
        return obstacle(findable)
                .map(blocked)
                .or(() -> StagingSteps.next(in, source.state().orElseThrow(), size, blocked))
                .or(() -> claim(source).map(blocked))
                .orElseGet(StartStep.Again::new);
    }

    // The log gets a line whenever the text changes.
    private static Duration roughly(Duration left, Duration period) {
        long step = period.toMillis() / 5;
        return Duration.ofMillis(Math.ceilDiv(left.toMillis(), step) * step);
    }

    /// Shows the others that this server has the secret and no data, and where it is.
    private void offer(boolean findable) {
        StartSettings settings = in.settings();
        var _ = in.need(new StartEffect.Announce(new AgreementReply.Waiting(
                0,
                settings.name(),
                settings.peerUrls().stream().sorted().toList(),
                AgreementState.blank(purpose()),
                List.of())));
        // Further spares need not download the backup too.
        if (!findable && others() < size) {
            ClusterHeartbeat heartbeat = register.heartbeat();
            List<String> waiting = Stream.concat(
                            heartbeat.waiting().stream(),
                            Stream.of(settings.peerUrls().getFirst()))
                    .toList();
            var _ = in.need(new StartEffect.ReplaceHeartbeat(register, heartbeat.withWaiting(waiting)));
        }
    }

    private Optional<String> response() {
        List<String> responses = probes(replies).stream()
                .filter(PeerProbe::mayRun)
                .map(PeerProbe::describe)
                .toList();
        return responses.isEmpty()
                ? Optional.empty()
                : Optional.of("a member may still run: " + responses
                        + "; the wait for a restore begins once nothing responds at these addresses");
    }

    private Optional<String> obstacle(boolean findable) {
        if (!findable) {
            return Optional.of(
                    others() < size
                            ? "this server has not yet added its address to the heartbeat"
                            : "other servers restore the backup");
        }
        long waiting = others() + 1;
        return 2 * waiting > size
                ? Optional.empty()
                : Optional.of("only " + waiting + " of " + size + " servers without data reach each other; start "
                        + (size / 2 + 1 - waiting) + " more to restore the backup");
    }

    /// Empty if the next round must look at the register.
    private Optional<String> claim(RestoreSource source) {
        ClusterHeartbeat claim = register.heartbeat()
                .succeededBy(
                        StagingSteps.history(in),
                        in.seen().random(),
                        in.settings().peerUrls(),
                        source.replaced());
        return switch (in.need(new StartEffect.ReplaceHeartbeat(register, claim))) {
            case HeartbeatWrite.Written _ -> Optional.empty();
            case HeartbeatWrite.Overtaken _ -> Optional.of("another server has just changed it");
            case HeartbeatWrite.Failed(String reason) -> Optional.of("the succession cannot be recorded: " + reason);
        };
    }

    /// The number of other servers that wait to succeed this cluster.
    private long others() {
        return replies.values().stream()
                .flatMap(reply -> reply instanceof AgreementReply.Waiting server
                                && server.state().digest().equals(purpose())
                                && Collections.disjoint(
                                        server.peerUrls(), in.settings().peerUrls())
                        ? Stream.of(server.peerUrls())
                        : Stream.empty())
                .distinct()
                .count();
    }

    private String purpose() {
        return "restore " + Long.toHexString(register.heartbeat().clusterId());
    }

    static StartStep byHand(StartInput in, Map<String, AgreementReply> replies, String reason) {
        standDown(in);
        // A server with a wrong secret must not be told to restore beside a healthy cluster.
        List<String> refusals = probes(replies).stream()
                .filter(PeerProbe.RefusedByTls.class::isInstance)
                .map(PeerProbe::describe)
                .toList();
        String remedy = in.settings().join() instanceof StartSettings.Joining.Pod pod
                ? "Wait for the pods that have a volume left. " + BackupAdvice.inPod(in, pod.pod())
                : BackupAdvice.forMachines(in, List.of());
        return new StartStep.Wait(
                WaitCause.Kind.RESTORE_BLOCKED.cause(),
                refusals.isEmpty()
                        ? SILENT + ", and the backup is not restored automatically: " + reason + ". " + remedy
                        : "the cluster may still run: " + refusals + ", and " + reason
                                + "; give this server a member's cluster secret, or stop what runs there",
                PAUSE_MAX);
    }

    // What is staged stays, because this server may have made its claim.
    static StartStep unreadable(StartInput in, String place, String reason) {
        in.stopAnnouncing();
        return new StartStep.Wait(
                WaitCause.Kind.RESTORE_BLOCKED.cause(),
                SILENT + ", and the wait for a restore begins once " + place + " can be read: " + reason,
                PAUSE.multipliedBy(2));
    }

    static List<PeerProbe> probes(Map<String, AgreementReply> replies) {
        return replies.values().stream()
                .flatMap(reply ->
                        reply instanceof AgreementReply.NotWaiting(PeerProbe probe) ? Stream.of(probe) : Stream.empty())
                .toList();
    }
}

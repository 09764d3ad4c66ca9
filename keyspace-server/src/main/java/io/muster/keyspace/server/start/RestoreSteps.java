package io.muster.keyspace.server.start;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.keyspace.server.bootstrap.RegisteredPeers;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatWrite;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.RunningCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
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

    static boolean isEnabled(StartSettings settings) {
        return settings.restoreAfter().isPresent() && settings.mode() != ServerMode.PROXY;
    }

    /// Like [#next], for the cluster of a discovery token. Also empty while the token has none.
    static Optional<StartStep> atToken(StartInput in) {
        if (!isEnabled(in.settings())) {
            return Optional.empty();
        }
        RegisteredPeers roster = TokenReader.list(in);
        PublicationReply.Read published = TokenReader.publication(in, roster);
        if (published.cluster().isEmpty()
                && !(in.need(new StartQuery.ReadHeartbeat()) instanceof HeartbeatReading.Present)) {
            return Optional.empty();
        }
        return next(
                in,
                Stream.concat(published.peerUrls().stream(), roster.peerUrls().stream())
                        .toList(),
                OptionalInt.empty(),
                published.cluster().map(PublishedCluster::clusterId).orElse(0L));
    }

    /// The step of a server whose cluster has formed. Empty if a member responds, or without the setting.
    ///
    /// @param peerUrls where members may run, besides the addresses in the heartbeat
    /// @param size the number of voters that a successor is to have; empty for the lost cluster's
    static Optional<StartStep> next(StartInput in, List<String> peerUrls, OptionalInt size) {
        return isEnabled(in.settings()) ? next(in, peerUrls, size, 0) : Optional.empty();
    }

    /// @param publishedId that of the token's cluster, which an operator may have restored under another ID
    private static Optional<StartStep> next(StartInput in, List<String> peerUrls, OptionalInt size, long publishedId) {
        HeartbeatReading reading = in.need(new StartQuery.ReadHeartbeat());
        Optional<ClusterHeartbeat> heartbeat = heartbeat(reading);
        if (reading instanceof HeartbeatReading.Present claim
                && claim.heartbeat().history() == Staging.history(in)) {
            return Optional.of(
                    new ClaimSteps(in, claim).next(size.orElse(claim.heartbeat().targetSize())));
        }
        List<String> urls = Stream.of(
                        peerUrls,
                        recordedUrls(in),
                        heartbeat.map(ClusterHeartbeat::waiting).orElse(List.of()))
                .flatMap(List::stream)
                .toList();
        Map<String, AgreementReply> replies = new TreeMap<>(
                in.need(new StartQuery.AskWaitingPeers(in.settings().withoutOwn(urls.stream())))
                        .byUrl());
        List<PeerProbe.Responding> members = PeerProbe.responding(probes(replies)).stream()
                .filter(found -> heartbeat
                        .filter(last -> !mayJoin(found.cluster(), last, publishedId))
                        .isEmpty())
                .toList();
        if (!members.isEmpty()) {
            standDown(in);
            reportLeaderless(in, members);
            return Optional.empty();
        }
        boolean findable = !Collections.disjoint(urls, in.settings().peerUrls());
        return Optional.of(
                switch (reading) {
                    case HeartbeatReading.Present present ->
                        new RestoreSteps(
                                        in,
                                        present,
                                        size.orElse(present.heartbeat().targetSize()),
                                        replies)
                                .watch(findable);
                    case HeartbeatReading.Absent _ -> byHand(in, replies, "the cluster has left no heartbeat");
                    case HeartbeatReading.Unverified unverified -> byHand(in, replies, unverified.reason());
                    case HeartbeatReading.Unreadable(String reason) ->
                        unreadable(in, "the cluster's heartbeat", reason);
                });
    }

    /// The members' addresses in this round's heartbeat. A successor is there before it has published any.
    static List<String> recordedUrls(StartInput in) {
        return in.seen()
                .result(new StartQuery.ReadHeartbeat())
                .flatMap(RestoreSteps::heartbeat)
                .map(ClusterHeartbeat::peerUrls)
                .orElse(List.of());
    }

    /// Ends this server's part in a restore.
    static void standDown(StartInput in) {
        if (isEnabled(in.settings())) {
            Staging.discard(in);
            if (in.seen().waits(WaitCause.Kind.CLUSTER_SILENT) > 0) {
                AgreementSteps.leave(in);
            }
        }
    }

    static String seconds(Duration time) {
        return Math.ceilDiv(time.toMillis(), 1000) + " s";
    }

    /// @param findable whether the other waiting servers ask this one's address
    private StartStep watch(boolean findable) {
        TargetState state = in.need(new StartQuery.ReadBackup());
        if (!(state instanceof TargetState.Read target)) {
            return unreadable(in, "the backup target", ((TargetState.Unreadable) state).reason());
        }
        ClusterHeartbeat heartbeat = register.heartbeat();
        var source = new RestoreSource(heartbeat, target);
        if (source.objection().isPresent()) {
            return byHand(in, replies, source.objection().get());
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
                    response()
                            .orElse(SILENT + "; the backup is restored once the cluster has renewed no heartbeat for "
                                    + seconds(period) + ", in " + seconds(roughly(left, period)) + " at the earliest"),
                    pause);
        }
        return response()
                .or(() -> obstacle(findable))
                .or(() -> Staging.obstacle(in, source.state().orElseThrow(), size))
                .or(() -> claim(source))
                .<StartStep>map(reason -> new StartStep.Wait(
                        cause,
                        "the cluster has renewed no heartbeat for " + seconds(period) + ", but " + reason,
                        PAUSE))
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
                        + "; the backup is restored once nothing responds at these addresses");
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
                        Staging.history(in), in.seen().random(), in.settings().peerUrls(), source.replaced());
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

    private static boolean mayJoin(RunningCluster cluster, ClusterHeartbeat last, long publishedId) {
        return (cluster.clusterId() == last.clusterId() || cluster.clusterId() == publishedId)
                && !last.supersedes(cluster.history());
    }

    private static void reportLeaderless(StartInput in, List<PeerProbe.Responding> members) {
        if (members.stream().allMatch(found -> found.cluster().leaderId() == 0)) {
            in.report(
                    StartStep.Level.INFO,
                    "the backup is not restored while a member responds at "
                            + members.stream().map(PeerProbe::url).toList()
                            + ". If its quorum is lost, run etcdctl recover there, or stop it");
        }
    }

    private static StartStep byHand(StartInput in, Map<String, AgreementReply> replies, String reason) {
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
    private static StartStep unreadable(StartInput in, String place, String reason) {
        AgreementSteps.leave(in);
        return new StartStep.Wait(
                WaitCause.Kind.RESTORE_BLOCKED.cause(),
                SILENT + ", and the wait for a restore begins once " + place + " can be read: " + reason,
                PAUSE.multipliedBy(2));
    }

    private static Optional<ClusterHeartbeat> heartbeat(HeartbeatReading reading) {
        return reading instanceof HeartbeatReading.Present present
                ? Optional.of(present.heartbeat())
                : Optional.empty();
    }

    private static List<PeerProbe> probes(Map<String, AgreementReply> replies) {
        return replies.values().stream()
                .flatMap(reply ->
                        reply instanceof AgreementReply.NotWaiting(PeerProbe probe) ? Stream.of(probe) : Stream.empty())
                .toList();
    }
}

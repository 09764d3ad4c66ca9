package io.muster.keyspace.server.start.backup;

import io.muster.common.etcd.BackupFlags;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.start.step.BackupReply;
import io.muster.keyspace.server.start.step.ClusterObservation;
import io.muster.keyspace.server.start.step.PublicationReply;
import io.muster.keyspace.server.start.step.Sighting;
import io.muster.keyspace.server.start.step.StartEffect;
import io.muster.keyspace.server.start.step.StartInput;
import io.muster.keyspace.server.start.step.StartQuery;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.start.step.WaitCause;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.Membership;
import io.muster.member.cluster.PeerProbe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps a new cluster from starting empty while the backup has client writes that no operator has dropped.
///
/// Every bootstrap passes [#beforeBootstrap]. The steps that lead to one call [#hold] before they register
/// or bind this server, so that a wait leaves nothing to undo.
public final class BackupGate {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration READ_LIFETIME = Duration.ofSeconds(5);
    // Each attempt on a target that hangs takes seconds, and the agreement has many rounds.
    private static final Duration FAILURE_LIFETIME = Duration.ofMinutes(1);

    // A new role's credentials and the network may come up after the machine.
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    private sealed interface Verdict {
        record Open() implements Verdict {}

        /// Without timelines, it repeats the choices of earlier empty clusters.
        record StartEmpty(List<String> timelines) implements Verdict {}

        record Hold(StartStep.Wait step) implements Verdict {}
    }

    private BackupGate() {}

    /// The wait of a server that must not start a new cluster.
    ///
    /// @param initial the initial members, for the restore command; unused with a token or in a pod
    public static Optional<StartStep> hold(StartInput in, List<MemberInfo> initial) {
        return verdict(in, initial) instanceof Verdict.Hold(StartStep.Wait step) ? Optional.of(step) : Optional.empty();
    }

    /// The bootstrap, or the step that must precede it.
    public static StartStep beforeBootstrap(StartInput in, StartStep.Bootstrap bootstrap) {
        return switch (verdict(in, bootstrap.membership().members())) {
            case Verdict.Open _ -> bootstrap;
            case Verdict.Hold(StartStep.Wait step) -> isAwaited(in, bootstrap.membership()) ? bootstrap : step;
            case Verdict.StartEmpty(List<String> timelines) ->
                !timelines.isEmpty() && isAwaited(in, bootstrap.membership())
                        ? bootstrap
                        : startEmpty(in, timelines, bootstrap);
        };
    }

    /// The end of a message about a token's cluster, if nothing shows that it runs and the backup has data.
    public static String adviceIfLost(StartInput in, List<PeerProbe> probes) {
        StartSettings.BackupUse backup = in.settings().backup().orElse(null);
        boolean silent = probes.stream()
                .noneMatch(probe -> probe instanceof PeerProbe.Responding || probe instanceof PeerProbe.RefusedByTls);
        return backup != null
                        && in.settings().hasToken()
                        && in.settings().mode() != ServerMode.PROXY
                        && silent
                        && state(in) instanceof TargetState.Read read
                        && !(read.content() instanceof TargetState.Empty)
                ? "; " + BackupAdvice.atUsedToken(in, read.content())
                : "";
    }

    private static Verdict verdict(StartInput in, List<MemberInfo> initial) {
        StartSettings.BackupUse backup = in.settings().backup().orElse(null);
        if (backup == null) {
            return new Verdict.Open();
        }
        return switch (state(in)) {
            case TargetState.Read read
            when read.content() instanceof TargetState.Empty -> new Verdict.StartEmpty(List.of());
            case TargetState.Read read ->
                isChosen(backup, read.content())
                        ? new Verdict.StartEmpty(read.content().timelines())
                        : new Verdict.Hold(waitFor(BackupAdvice.of(in, read.content(), initial)));
            case TargetState.Unreadable(String reason) -> {
                String problem = "cannot read the backup at " + backup.url() + ": " + reason;
                if (in.settings().restoreAfter().isPresent()) {
                    yield new Verdict.Hold(waitFor(
                            "waiting to start a new cluster: " + problem + "; correct the target or its settings, or "
                                    + BackupAdvice.withoutRestore(in.settings())));
                }
                if (isRetrying(in)) {
                    yield new Verdict.Hold(new StartStep.Wait(
                            WaitCause.Kind.BACKUP_UNREADABLE.cause(),
                            problem + "; retrying for " + RETRY_TIME.toSeconds()
                                    + " s before a new cluster starts without it",
                            PAUSE));
                }
                in.report(
                        StartStep.Level.WARNING,
                        problem + "; continuing, although it may have the data of a lost cluster");
                yield new Verdict.Open();
            }
        };
    }

    private static boolean isRetrying(StartInput in) {
        return in.seen().sinceFirst(WaitCause.Kind.BACKUP_UNREADABLE).compareTo(RETRY_TIME) < 0;
    }

    private static TargetState state(StartInput in) {
        ClusterObservation seen = in.seen();
        boolean patient = in.settings().restoreAfter().isPresent();
        Optional<TargetState.Read> known = seen.earlier(TargetState.Read.class);
        if (seen.isRecent(TargetState.Read.class, READ_LIFETIME)) {
            return known.orElseThrow();
        }
        TargetState now = !patient && !isRetrying(in) && seen.isRecent(TargetState.Unreadable.class, FAILURE_LIFETIME)
                ? seen.earlier(TargetState.Unreadable.class).orElseThrow()
                : in.need(new StartQuery.ReadBackup());
        // An outage must not release a server that has seen the backup.
        return now instanceof TargetState.Unreadable && !patient && known.isPresent() ? known.get() : now;
    }

    // A name that is left in the settings does not cover the timeline of a later cluster.
    private static boolean isChosen(StartSettings.BackupUse backup, TargetState.Content content) {
        return backup.startEmpty().contains(BackupFlags.ALWAYS)
                || (!content.timelines().isEmpty() && backup.startEmpty().containsAll(content.timelines()));
    }

    // The others have formed the cluster without this member, which gets their data.
    private static boolean isAwaited(StartInput in, Membership membership) {
        Stream<String> published = in.seen().result(new StartQuery.ReadPublication(true)).stream()
                .flatMap(reply ->
                        reply instanceof PublicationReply.Read read ? read.peerUrls().stream() : Stream.empty());
        Stream<String> urls = Stream.concat(StartInput.peerUrls(membership.members()), published);
        return Sighting.at(in, urls, Set.of(membership.clusterId())).responses().stream()
                .flatMap(cluster -> cluster.member(membership.self().id()).stream())
                .anyMatch(self -> self.name().isEmpty());
    }

    private static StartStep startEmpty(StartInput in, List<String> timelines, StartStep.Bootstrap bootstrap) {
        if (!timelines.isEmpty()) {
            in.report(
                    StartStep.Level.WARNING,
                    "starting without the data of the timeline " + String.join(",", timelines)
                            + ", as --backup-start-empty says");
        }
        // Without the record, the old writes only stay protected.
        if (in.need(new StartEffect.RecordEmptyStart(timelines)) instanceof BackupReply.Failed(String reason)
                && !timelines.isEmpty()) {
            in.report(
                    StartStep.Level.WARNING,
                    "cannot record that choice: " + reason + "; run etcdctl backup drop for each of those timelines");
        }
        return bootstrap;
    }

    private static StartStep.Wait waitFor(String reason) {
        return new StartStep.Wait(WaitCause.Kind.BACKUP_EXISTS.cause(), reason, PAUSE);
    }
}

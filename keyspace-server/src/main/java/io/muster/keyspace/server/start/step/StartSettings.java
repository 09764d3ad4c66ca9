package io.muster.keyspace.server.start.step;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.PodSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.JoinProtocol.Candidate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The part of a server's configuration that decides how it enters its cluster.
///
/// @param namesPeers whether the peer URLs were configured, and are not a default
/// @param existing whether `--initial-cluster-state` is `existing`
/// @param peerTlsSettings the name of the peer port's TLS settings, for messages
public record StartSettings(
        String name,
        List<String> peerUrls,
        List<String> clientUrls,
        boolean namesPeers,
        Path dataDir,
        ClusterSource source,
        boolean existing,
        Joining join,
        ServerMode mode,
        boolean forceNewCluster,
        int maxClusterVersion,
        Optional<Secret> secret,
        String peerTlsSettings,
        Optional<BackupUse> backup) {

    /// The value of `--join`.
    public sealed interface Joining {
        /// How long any member must have been unreachable to be replaced; zero for never.
        default Duration replaceAfter() {
            return Duration.ZERO;
        }

        record None() implements Joining {}

        record Auto(Duration replaceAfter) implements Joining {}

        record Urls(List<String> endpoints, Duration replaceAfter) implements Joining {}

        record Pod(PodSettings pod, Duration replaceAfter) implements Joining {}
    }

    /// The settings of a cluster secret.
    ///
    /// @param clusterSize the number of initial members that discovery must report
    /// @param transition whether peers without TLS are still allowed
    public record Secret(int clusterSize, boolean transition) {}

    /// The settings of a continuous backup.
    ///
    /// @param url the value of `--backup-url`
    /// @param restoreAfter zero for no automatic restore
    /// @param startEmpty the names of timelines, or `always`
    /// @param walDir the value of `--wal-dir`, which a restore needs too
    /// @param clusterToken likewise, that of `--initial-cluster-token`
    public record BackupUse(
            String url,
            Duration restoreAfter,
            List<String> startEmpty,
            Optional<Path> keyFile,
            Optional<Path> walDir,
            String clusterToken) {}

    public static StartSettings of(ServerConfig config) {
        return new StartSettings(
                config.name(),
                config.peerUrls(),
                config.clientUrls(),
                config.addresses().namesPeers(),
                config.dataDir(),
                config.source(),
                config.joining(),
                config.join().isPresent() ? joining(config.join().get()) : new Joining.None(),
                config.mode(),
                config.forceNewCluster(),
                config.raft().maxClusterVersion(),
                config.tls()
                        .secret()
                        .map(given ->
                                new Secret(given.clusterSize(), given.settings().transition())),
                config.tls().peerSettingsName(),
                config.backup()
                        .map(given -> new BackupUse(
                                given.urlText(),
                                given.restoreAfter(),
                                given.startEmpty(),
                                Optional.ofNullable(given.keyFile()),
                                Optional.ofNullable(config.data().walDir()),
                                given.clusterToken())));
    }

    private static Joining joining(JoinSettings join) {
        if (join.pod().isPresent()) {
            return new Joining.Pod(join.pod().get(), join.replaceAfter());
        }
        return join.isAuto()
                ? new Joining.Auto(join.replaceAfter())
                : new Joining.Urls(join.endpoints(), join.replaceAfter());
    }

    /// The value of `--backup-restore-after`, if it is set.
    public Optional<Duration> restoreAfter() {
        return backup.map(BackupUse::restoreAfter).filter(Duration::isPositive);
    }

    /// This server as the member with this ID.
    public MemberInfo member(long id) {
        return new MemberInfo(id, name, peerUrls, clientUrls);
    }

    public boolean joinsAutomatically() {
        return join instanceof Joining.Auto;
    }

    public boolean isPod() {
        return join instanceof Joining.Pod;
    }

    /// Whether the server is a proxy from the beginning. A data directory keeps its kind, unless `--join`
    /// converts it.
    ///
    /// @param hasProxy whether the data directory belongs to a proxy
    public boolean beginsAsProxy(boolean hasMember, boolean hasProxy) {
        boolean converts = !(join instanceof Joining.None) && !joinsAutomatically();
        return !hasMember && (mode == ServerMode.PROXY || (hasProxy && !converts));
    }

    /// This server in a request for a place.
    ///
    /// @param initialId its entry among the initial members, if that member has never started; otherwise 0
    /// @param initialSize the number of initial members; 0 if unknown
    public JoinProtocol.Applicant applicant(long initialId, int initialSize) {
        return new JoinProtocol.Applicant(
                new Candidate(name, peerUrls), join.replaceAfter().toMillis(), initialId, initialSize);
    }

    public boolean hasToken() {
        return source instanceof ClusterSource.Discovery || source instanceof ClusterSource.Token;
    }

    /// Whether this server may be a replacement, so that a damaged token must not end or mislead its start.
    public boolean expectsHealing() {
        return joinsAutomatically() || secret.isPresent();
    }

    /// Whether the initial members come from an untrusted source, and must confirm each other.
    public boolean needsAgreement() {
        return secret.isPresent() && !existing && !(source instanceof ClusterSource.Listed);
    }

    public boolean mayFallBack() {
        return mode == ServerMode.MEMBER_ELSE_PROXY;
    }

    public boolean sharesUrlWith(MemberInfo member) {
        return !Collections.disjoint(member.peerUrls(), peerUrls);
    }

    /// Whether a member has this server's name or one of its peer URLs.
    public boolean matches(MemberInfo member) {
        return member.name().equals(name) || sharesUrlWith(member);
    }

    public boolean hasUrlsOf(MemberInfo member) {
        return Set.copyOf(member.peerUrls()).equals(Set.copyOf(peerUrls));
    }

    /// These peer URLs without this server's own.
    public List<String> withoutOwn(Stream<String> urls) {
        return urls.filter(url -> !peerUrls.contains(url)).distinct().toList();
    }

    /// Whether a member that learns of its removal starts again, because only the cluster can tell if it was replaced
    /// or added again.
    ///
    /// @param hadLeader whether it has had a leader since its start. A script that removes such a member
    ///     goes on to add and start it, and must find it stopped
    public boolean startsAgainAfterRemoval(boolean hadLeader) {
        return !forceNewCluster() && (joinsAutomatically() || (existing() && !isPod() && !hadLeader));
    }
}

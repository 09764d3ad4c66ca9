package io.muster.keyspace.server;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.agreement.InitialAgreement;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.bootstrap.JoinResult;
import io.muster.keyspace.server.bootstrap.RegistrationCheck;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.RunningCluster;
import io.muster.storage.AgreementFile;
import io.muster.storage.RegistrationFile;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start of a server without data through a discovery token, of either protocol.
///
/// It becomes an initial member only if that member has never voted. Its [RegistrationFile] shows that, unless the
/// cluster says otherwise: the disk may be an old copy. Without the file, a running member must confirm it.
final class DiscoveryStart {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryJoin.class);

    private final ServerConfig config;
    private final ServerTlsSetup tls;
    private final RegistrationFile file;

    DiscoveryStart(ServerConfig config, ServerTlsSetup tls) {
        this.config = config;
        this.tls = tls;
        this.file = new RegistrationFile(config.dataDir());
    }

    /// Registers this server or resumes its registration, and returns once the token is full.
    StartRole bootstrap() throws StartFailure, InterruptedException {
        Set<String> earlier = ownIds();
        boolean hadDirectory = Files.exists(config.dataDir());
        return switch (register()) {
            case JoinResult.Joined(InitialCluster initial) -> {
                MemberInfo self = registered(initial);
                // Only v3 lets a member register twice.
                if (earlier.contains(self.hexId()) || config.source() instanceof ClusterSource.Token) {
                    Optional<String> objection = objection(initial, self, earlier.contains(self.hexId()));
                    if (objection.isPresent()) {
                        throw new StartFailure(objection.get());
                    }
                }
                requireAgreement(initial, self);
                updateAddress(initial, self).ifPresent(new PeerUrlUpdate(config, self)::advise);
                yield member(initial, self);
            }
            case JoinResult.Refused refused
            when refused.reason() == JoinResult.Reason.CLUSTER_FULL && config.mode() == ServerMode.MEMBER_ELSE_PROXY ->
                new StartRole.Proxy();
            case JoinResult.Refused refused -> {
                // A rejected registration leaves nothing behind. Only an empty directory can be deleted.
                boolean _ = !hadDirectory && config.dataDir().toFile().delete();
                throw DiscoveryFailure.of(config, refused);
            }
        };
    }

    /// For `--join auto`: the initial member that an earlier start has registered. Empty if there is none, or if this
    /// server must join the running cluster instead.
    Optional<StartRole> resume() throws StartFailure, InterruptedException {
        if (!ClusterLookup.hasToken(config)
                || ownIds().isEmpty()
                || !(register() instanceof JoinResult.Joined(InitialCluster initial))) {
            return Optional.empty();
        }
        MemberInfo self = registered(initial);
        if (objection(initial, self, true).isPresent() || !agrees(initial, self)) {
            return Optional.empty();
        }
        Optional<String> failure = updateAddress(initial, self);
        // A join has the credentials that the update lacks, and replaces the initial member with this name.
        if (failure.isPresent() && initial.members().size() > 2 && self.name().equals(config.name())) {
            return Optional.empty();
        }
        failure.ifPresent(new PeerUrlUpdate(config, self)::advise);
        return Optional.of(member(initial, self));
    }

    /// With a cluster secret, waits until the members of a discovered list have confirmed it.
    void requireAgreement(InitialCluster initial, MemberInfo self) throws StartFailure, InterruptedException {
        if (!agrees(initial, self)) {
            throw new StartFailure(DiscoveryFailure.ofLostMember(config, self, "has already been bootstrapped"));
        }
    }

    private boolean agrees(InitialCluster initial, MemberInfo self) throws StartFailure, InterruptedException {
        if (config.tls().secret().isEmpty()) {
            return true;
        }
        // While this server was down, the others may have formed the cluster and moved.
        List<String> hints = new AgreementFile(config.dataDir()).exists()
                ? ClusterLookup.published(config, ClusterLookup.ATTEMPTS)
                        .map(PublishedCluster::peerUrls)
                        .orElse(List.of())
                : List.of();
        return new InitialAgreement(config, initial, self).await(tls.peers(), tls.toPeers(), hints);
    }

    // A registration that the agreement would refuse makes the token useless.
    private RegistrationCheck registrationCheck() {
        return config.tls()
                .secret()
                .map(secret -> RegistrationCheck.withSecret(secret.clusterSize(), config.peerUrls()))
                .orElse(RegistrationCheck.NONE);
    }

    private Set<String> ownIds() throws StartFailure {
        try {
            return file.ids();
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private JoinResult register() throws StartFailure, InterruptedException {
        try {
            if (!(config.source() instanceof ClusterSource.Discovery(String url, String proxy))) {
                return TokenDiscovery.join(config, (ClusterSource.Token) config.source(), registrationCheck());
            }
            if (proxy != null) {
                LOG.info("using proxy \"{}\"", BootstrapHttp.proxyUrl(proxy));
            }
            try (WebClient http = BootstrapHttp.open(Optional.ofNullable(proxy))) {
                return DiscoveryJoin.join(
                        http,
                        Thread::sleep,
                        LOG::info,
                        url,
                        config.name(),
                        config.peerUrls(),
                        file,
                        registrationCheck());
            }
        } catch (IllegalArgumentException | UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    /// This server among the initial members. Its name or its peer URLs may have changed since it registered.
    private MemberInfo registered(InitialCluster initial) throws StartFailure {
        Set<String> ids = ownIds();
        return initial.members().stream()
                .filter(member -> ids.contains(member.hexId()))
                .findFirst()
                .or(() -> initial.members().stream()
                        .filter(member -> config.source() instanceof ClusterSource.Token && !hasMoved(member))
                        .findFirst())
                .orElseThrow(() -> new StartFailure("member '" + config.name() + "' is not among the initial members "
                        + initial.format() + "; spell the discovery URL as at its first start, or use a new token"));
    }

    private boolean hasMoved(MemberInfo self) {
        return !Set.copyOf(self.peerUrls()).equals(Set.copyOf(config.peerUrls()));
    }

    /// Returns why the cluster still lists another peer URL.
    private Optional<String> updateAddress(InitialCluster initial, MemberInfo self) throws InterruptedException {
        if (!hasMoved(self)) {
            return Optional.empty();
        }
        return initial.members().size() > 2
                ? new PeerUrlUpdate(config, self).send(() -> running(initial, self, ClusterLookup.published(config, 1)))
                : Optional.of("the others have no quorum without it");
    }

    private StartRole member(InitialCluster initial, MemberInfo self) {
        return new StartRole.Member(Membership.ofFounder(config.member(self.id()), initial));
    }

    /// Why this server must not start as that initial member, with the remedy.
    ///
    /// @param resumed false if this start has made the registration, so that a publication cannot be about it
    private Optional<String> objection(InitialCluster initial, MemberInfo self, boolean resumed)
            throws StartFailure, InterruptedException {
        boolean recorded = ownIds().contains(self.hexId());
        Optional<PublishedCluster> published =
                recorded && !resumed ? Optional.empty() : ClusterLookup.published(config, ClusterLookup.ATTEMPTS);
        List<RunningCluster> running = running(initial, self, published);
        List<List<MemberInfo>> views = new ArrayList<>();
        running.forEach(cluster -> views.add(cluster.members()));
        published.ifPresent(cluster -> views.add(cluster.members()));
        for (List<MemberInfo> members : views) {
            Optional<MemberInfo> listed =
                    members.stream().filter(member -> member.id() == self.id()).findFirst();
            if (listed.isEmpty() || !listed.get().name().isEmpty()) {
                return Optional.of(DiscoveryFailure.ofLostMember(
                        config,
                        self,
                        listed.isEmpty() ? "has been removed from its cluster" : "has already been bootstrapped"));
            }
        }
        // A member that has just started for the first time knows nothing of the cluster's past.
        return recorded || running.stream().anyMatch(RunningCluster::hasStarted)
                ? Optional.empty()
                : Optional.of(
                        DiscoveryFailure.ofLostMember(config, self, "has previously registered with the full token"));
    }

    private List<RunningCluster> running(InitialCluster initial, MemberInfo self, Optional<PublishedCluster> published)
            throws InterruptedException {
        List<MemberInfo> others = new ArrayList<>(initial.members());
        published.ifPresent(cluster -> others.addAll(cluster.members()));
        others.removeIf(member -> member.id() == self.id());
        try (WebClient http = BootstrapHttp.toPeers(tls.toPeers())) {
            return PeerProbe.responding(PeerProbe.all(http, others)).stream()
                    .map(PeerProbe.Responding::cluster)
                    .filter(cluster -> cluster.clusterId() == initial.clusterId())
                    .toList();
        }
    }
}

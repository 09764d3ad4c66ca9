package io.muster.keyspace.server;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.bootstrap.SrvCluster;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.join.AutoJoin;
import io.muster.keyspace.server.join.CloneCheck;
import io.muster.keyspace.server.join.Joiner;
import io.muster.keyspace.server.pod.PodStart;
import io.muster.keyspace.server.v04.MachineStart;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.membership.VersionGuard;
import io.muster.storage.DataDir;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import io.muster.storage.UnusableDataDir;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The search for a server's role in its cluster. The sources are, in this order: the data directory, the
/// members of a running cluster, the configuration, and a discovery service.
final class ClusterStart {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStart.class);

    private static final String REJOIN =
            "; mount its disk or, if the data is lost, start it with --join=auto (ETCD_JOIN=auto)";

    private ClusterStart() {}

    /// Returns once the role is known, which may take until the other founders have registered.
    ///
    /// @throws StartFailure when the data is another member's, or the members or the service reject this one
    static StartRole find(ServerConfig config, ServerTlsSetup setup) throws StartFailure, InterruptedException {
        ClientTls tls = setup.toPeers();
        Optional<MemberIdentity> present;
        PendingAddresses pending;
        try {
            pending = PendingAddresses.read(config.dataDir());
            present = DataDir.inspect(config.dataDir()).map(pending::applyTo);
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
        if (present.isPresent()) {
            if (config.pod().isPresent()) {
                new PodStart(config).awaitAdmission(present.get());
            }
            ResumedMember.requireNewAddress(config, present.get(), pending);
            if (config.forceNewCluster()) {
                NewHistoryCheck.ofForcedStart(present.get(), ForcedStartMark.isSet(config.dataDir()), tls);
            } else if (DirectoryChecksums.isUnused(config.dataDir())) {
                NewHistoryCheck.ofRestore(present.get(), tls);
            } else {
                CloneCheck.refuseStart(config, present.get(), tls);
            }
            return new StartRole.Member(ResumedMember.of(config, present.get()));
        }
        if (config.pod().isPresent()) {
            return new PodStart(config).find(tls);
        }
        if (config.join().filter(JoinSettings::isAuto).isPresent()) {
            Optional<StartRole> resumed = new DiscoveryStart(config, setup).resume();
            if (resumed.isPresent()) {
                return resumed.get();
            }
        }
        if (config.join().isPresent()) {
            JoinSettings settings = config.join().get();
            if (!settings.isAuto()) {
                return Joiner.join(config, settings, tls);
            }
            Optional<KnownCluster> known = ClusterLookup.peek(config);
            Optional<StartRole> role =
                    known.isEmpty() ? Optional.empty() : AutoJoin.find(config, settings, known.get(), tls);
            if (role.isPresent()) {
                return role.get();
            }
        }
        return config.joining() ? joined(config, tls) : founded(config, setup);
    }

    private static StartRole founded(ServerConfig config, ServerTlsSetup tls)
            throws StartFailure, InterruptedException {
        return switch (config.source()) {
            case ClusterSource.Listed listed -> {
                refuseIfBootstrapped(config, listed.cluster(), tls.toPeers());
                yield new StartRole.Member(of(config, listed.cluster()));
            }
            case ClusterSource.Alone alone -> new StartRole.Member(of(config, alone.cluster()));
            case ClusterSource.Discovery _, ClusterSource.Token _ -> new DiscoveryStart(config, tls).bootstrap();
            case ClusterSource.DnsRecords recorded -> {
                InitialCluster cluster = lookUp(config, recorded);
                refuseIfBootstrapped(config, cluster, tls.toPeers());
                new DiscoveryStart(config, tls)
                        .requireAgreement(cluster, cluster.named(config.name()).orElseThrow());
                yield new StartRole.Member(of(config, cluster));
            }
            case ClusterSource.V04Peers peers -> MachineStart.find(config.member(0), peers);
        };
    }

    private static StartRole joined(ServerConfig config, ClientTls tls) throws StartFailure, InterruptedException {
        InitialCluster named =
                switch (config.source()) {
                    case ClusterSource.Listed listed -> listed.cluster();
                    case ClusterSource.Alone alone -> alone.cluster();
                    case ClusterSource.DnsRecords recorded -> lookUp(config, recorded);
                    case ClusterSource.V04Peers peers -> peers.self();
                    case ClusterSource.Discovery _, ClusterSource.Token _ ->
                        throw new StartFailure("discovery URL should not be set when joining existing initial cluster");
                };
        RunningCluster running = ask(named, config.name(), tls, true)
                .orElseThrow(() -> new StartFailure("cannot fetch cluster info from peer urls: could not retrieve"
                        + " cluster information from the given urls; name running members with --initial-cluster"));
        List<MemberInfo> members;
        try {
            members = running.identify(named);
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    "error validating peerURLs " + describe(running.members()) + ": " + e.getMessage()
                            + "; add this member with etcdctl member add, and give --initial-cluster as it says",
                    e);
        }
        if (running.founders().isEmpty()) {
            throw new StartFailure("incompatible with current running cluster: its members are not Muster servers; a"
                    + " cluster of another etcd cannot be joined");
        }
        Optional<String> objection =
                VersionGuard.objection(running.version(), config.raft().maxClusterVersion());
        if (objection.isPresent()) {
            throw new StartFailure("incompatible with current running cluster: " + objection.get());
        }
        MemberInfo self = members.stream()
                .filter(member -> member.name().equals(config.name()))
                .findFirst()
                .orElseThrow();
        // The member's log and vote are lost with its data, and the other members rely on both.
        if (running.member(self.id()).filter(known -> !known.name().isEmpty()).isPresent()) {
            throw new StartFailure("member " + self.hexId() + " has already been started, and its data is not in "
                    + config.dataDir() + REJOIN);
        }
        return new StartRole.Member(
                new Membership(running.clusterId(), config.member(self.id()), members, running.founders()),
                Optional.of(running.mode()));
    }

    // A founder that has lost its data must not return as if nothing had been committed.
    private static void refuseIfBootstrapped(ServerConfig config, InitialCluster founders, ClientTls tls)
            throws StartFailure, InterruptedException {
        long self = founders.named(config.name()).orElseThrow().id();
        Optional<RunningCluster> found = ask(founders, config.name(), tls, false);
        if (found.filter(running -> running.clusterId() == founders.clusterId()
                        && running.member(self).isEmpty())
                .isPresent()) {
            throw new StartFailure("member " + Long.toHexString(self)
                    + " has been removed from the running cluster, and " + config.dataDir() + " has no data" + REJOIN
                    + ", or with the settings that etcdctl member add printed");
        }
        boolean bootstrapped = found.flatMap(running -> running.member(self))
                .filter(known -> !known.clientUrls().isEmpty())
                .isPresent();
        if (bootstrapped) {
            throw new StartFailure("member " + Long.toHexString(self) + " has already been bootstrapped, and its data"
                    + " is not in " + config.dataDir() + REJOIN);
        }
    }

    private static Optional<RunningCluster> ask(InitialCluster cluster, String self, ClientTls tls, boolean joining)
            throws InterruptedException {
        List<String> urls = cluster.members().stream()
                .filter(member -> !member.name().equals(self))
                .flatMap(member -> member.peerUrls().stream())
                .sorted()
                .toList();
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            // A founder must not wait long for members that have yet to boot.
            return joining ? RunningCluster.askTwice(http, urls, LOG::info) : RunningCluster.ask(http, urls, LOG::info);
        }
    }

    private static Membership of(ServerConfig config, InitialCluster cluster) throws StartFailure {
        MemberInfo founder = cluster.named(config.name())
                .orElseThrow(() -> new StartFailure(
                        "member '" + config.name() + "' is not among the founders " + cluster.format()));
        return Membership.ofFounder(config.member(founder.id()), cluster);
    }

    /// The founders from the DNS.
    static InitialCluster lookUp(ServerConfig config, ClusterSource.DnsRecords recorded) throws StartFailure {
        try {
            return SrvCluster.lookUp(
                    recorded.domain(),
                    recorded.service(),
                    recorded.token(),
                    config.name(),
                    config.peerUrls(),
                    LOG::info);
        } catch (IllegalArgumentException e) {
            throw new StartFailure("error setting up initial cluster: " + e.getMessage(), e);
        }
    }

    private static String describe(List<MemberInfo> members) {
        return String.join(
                ",",
                members.stream()
                        .map(member -> member.hexId() + "=" + String.join(",", member.peerUrls()))
                        .toList());
    }
}

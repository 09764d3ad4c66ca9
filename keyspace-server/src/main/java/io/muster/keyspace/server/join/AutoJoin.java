package io.muster.keyspace.server.join;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The decision of `--join auto` between joining a running cluster and the normal bootstrap.
public final class AutoJoin {
    private static final Logger LOG = LoggerFactory.getLogger(AutoJoin.class);

    private AutoJoin() {}

    /// The client URLs of the cluster to join; empty for the normal bootstrap.
    ///
    /// @param initial the initial members, from the configuration or a full discovery token
    public static Optional<List<String>> find(ServerConfig config, InitialCluster initial, ClientTls tls)
            throws StartFailure, InterruptedException {
        Candidate self = new Candidate(config.name(), config.peerUrls());
        if (initial.members().size() == 1 && self.matches(initial.members().getFirst())) {
            // It could not find members that were added later, and would start a second cluster beside them.
            throw new StartFailure(
                    "cannot join: --join=auto needs other initial members; omit it for the first start, or name client URLs in --join");
        }
        List<PeerProbe> probes;
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            probes = PeerProbe.all(
                    http,
                    initial.members().stream()
                            .filter(member -> !self.sharesUrlWith(member))
                            .toList());
        }
        List<MemberInfo> members = PeerProbe.responding(probes).stream()
                .map(PeerProbe.Responding::cluster)
                .filter(RunningCluster::hasStarted)
                .flatMap(cluster -> cluster.members().stream())
                .toList();
        boolean listed = initial.members().stream().anyMatch(self::matches);
        if (members.isEmpty()) {
            List<String> results = probes.stream().map(PeerProbe::describe).toList();
            if (listed && isDiscovered(config) && initial.members().stream().noneMatch(self::sharesUrlWith)) {
                // The normal bootstrap would make it a proxy for good.
                throw new StartFailure("cannot join: " + config.name()
                        + " is registered with another peer URL, and no member responds " + results
                        + "; start the members, or name their client URLs in --join");
            }
            if (listed
                    && probes.stream()
                            .anyMatch(probe -> probe instanceof PeerProbe.Unverified found
                                    && found.reason().startsWith("TLS"))) {
                throw new StartFailure("cannot join: cannot tell whether the cluster runs " + results
                        + "; correct the --peer-* TLS flags");
            }
            LOG.info("--join=auto found no running cluster {}", results);
            return Optional.empty();
        }
        // A machine beyond the size of the discovery token becomes a proxy, as without the flag.
        boolean surplus = !listed && members.stream().noneMatch(self::matches);
        if (surplus || isAwaited(config, initial, members)) {
            return Optional.empty();
        }
        if (!config.joining()
                && PeerProbe.responding(probes).stream()
                        .anyMatch(found -> found.cluster().clusterId() != initial.clusterId())
                && !isDiscovered(config)) {
            throw new StartFailure(
                    "cannot join: the running cluster was bootstrapped with other members or another --initial-cluster-token; to join it, set --initial-cluster-state=existing, or name client URLs in --join");
        }
        // The password must not leave unencrypted if this member's own clients use TLS.
        boolean secure = config.addresses().advertiseClients().stream().anyMatch(ServerUrl::secure);
        return Optional.of(members.stream()
                .flatMap(member -> member.clientUrls().stream())
                .filter(url -> url.startsWith("https:") || (!secure && url.startsWith("http:")))
                .distinct()
                .toList());
    }

    private static boolean isDiscovered(ServerConfig config) {
        return config.source() instanceof ClusterSource.Discovery || config.source() instanceof ClusterSource.Token;
    }

    // Whether the cluster expects this server's first start. A discovery URL would reject its second registration.
    private static boolean isAwaited(ServerConfig config, InitialCluster initial, List<MemberInfo> members) {
        Optional<MemberInfo> founder = initial.named(config.name());
        Candidate self = new Candidate(config.name(), config.peerUrls());
        if (founder.isEmpty() || config.source() instanceof ClusterSource.Discovery) {
            return false;
        }
        List<MemberInfo> own = members.stream()
                .filter(member -> config.joining()
                        ? self.sharesUrlWith(member)
                        : member.id() == founder.get().id())
                .toList();
        return !own.isEmpty() && own.stream().allMatch(member -> member.name().isEmpty());
    }
}

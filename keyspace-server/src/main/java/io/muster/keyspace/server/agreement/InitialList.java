package io.muster.keyspace.server.agreement;

import io.muster.common.etcd.SecretFlags;
import io.muster.common.tls.Digests;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.RunningCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The initial members as a discovery service or the DNS has listed them for a server with a cluster secret.
///
/// @param self this server's entry
record InitialList(ServerConfig config, InitialCluster cluster, MemberInfo self) {
    /// Covers all that decides the cluster, whatever the order.
    String digest() {
        // SRV records have no names, so each member makes up those of the others.
        String text = cluster.members().stream()
                .map(member -> member.hexId() + " " + String.join(",", member.peerUrls()) + " "
                        + (isDns() ? "" : URLEncoder.encode(member.name(), StandardCharsets.UTF_8)))
                .sorted()
                .collect(Collectors.joining("\n"));
        return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    List<MemberInfo> others() {
        return cluster.members().stream()
                .filter(member -> member.id() != self.id())
                .toList();
    }

    /// Whether that cluster was bootstrapped by these members.
    boolean hasFormed(RunningCluster running) {
        return running.clusterId() == cluster.clusterId()
                && Set.copyOf(running.founders()).equals(ids());
    }

    /// Refuses a list that this server must not agree to. [InitialCluster] has already refused repeated URLs.
    void check(int size) throws StartFailure {
        String relist = isDns() ? "correct the SRV records" : "use a new token";
        if (cluster.members().size() != size || ids().size() != size) {
            throw refusal("its size is " + ids().size() + ", but --cluster-size is " + size
                    + "; correct cluster-size, or " + relist);
        }
        Optional<String> plain = cluster.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .flatMap(url -> SecretFlags.plainUrl(url).stream())
                .findFirst();
        if (plain.isPresent()) {
            throw refusal(plain.get()
                    + " cannot prove that it has the cluster secret; give all initial members https peer URLs, and "
                    + relist);
        }
        if (!Set.copyOf(self.peerUrls()).equals(Set.copyOf(config.peerUrls()))) {
            throw refusal("it has this member at " + String.join(",", self.peerUrls()) + ", not at "
                    + String.join(",", config.peerUrls()) + "; correct --initial-advertise-peer-urls, or " + relist);
        }
    }

    StartFailure refusal(String reason) {
        return new StartFailure("cannot bootstrap with the discovered cluster " + cluster.format() + ": " + reason);
    }

    private Set<Long> ids() {
        return cluster.members().stream().map(MemberInfo::id).collect(Collectors.toSet());
    }

    private boolean isDns() {
        return config.source() instanceof ClusterSource.DnsRecords;
    }
}

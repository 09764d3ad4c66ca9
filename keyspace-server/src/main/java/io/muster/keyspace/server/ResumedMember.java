package io.muster.keyspace.server;

import io.muster.common.etcd.SecretFlags;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.MemberIds;
import io.muster.member.cluster.Membership;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member that continues from its data. As in etcd, the data tells who it is and which members its cluster
/// has, and flags that say otherwise are ignored.
final class ResumedMember {
    private static final Logger LOG = LoggerFactory.getLogger(ResumedMember.class);

    private final ServerConfig config;
    private final MemberIdentity identity;
    private final Set<String> addresses;

    private ResumedMember(ServerConfig config, MemberIdentity identity) {
        this.config = config;
        this.identity = identity;
        this.addresses =
                addresses(identity.members().stream().filter(this::isSelf).toList());
    }

    /// The member of the data directory. Logs a warning with the ignored flags, if there are any.
    ///
    /// @throws StartFailure when the configuration is that of another member of the same cluster, because
    ///     two members with one identity lose data
    static Membership of(ServerConfig config, MemberIdentity identity) throws StartFailure {
        check(config, identity);
        warning(config, identity).ifPresent(LOG::warn);
        return new Membership(
                identity.clusterId(), config.member(identity.memberId()), identity.members(), identity.founders());
    }

    /// Keeps the member from publishing a new peer URL that its configuration contradicts.
    static void requireNewAddress(ServerConfig config, MemberIdentity identity, PendingAddresses pending)
            throws StartFailure {
        Optional<List<String>> urls = pending.of(identity.memberId());
        if (urls.isPresent()
                && config.addresses().namesPeers()
                && !Set.copyOf(urls.get()).equals(Set.copyOf(config.peerUrls()))) {
            throw new StartFailure("etcdctl readdress gave this member the peer URL " + String.join(",", urls.get())
                    + ", but --initial-advertise-peer-urls is " + String.join(",", config.peerUrls())
                    + "; correct the flag, or run etcdctl readdress again");
        }
    }

    /// Fails as [#of] does.
    static void check(ServerConfig config, MemberIdentity identity) throws StartFailure {
        if (!config.forceNewCluster()) {
            var member = new ResumedMember(config, identity);
            member.refuseConfigurationOfAnother();
            member.refusePlainPeers();
        }
    }

    /// The flags that are ignored, and how to change what they are about.
    static Optional<String> warning(ServerConfig config, MemberIdentity identity) {
        ResumedMember member = new ResumedMember(config, identity);
        List<String> ignored = member.ignored();
        return ignored.isEmpty() ? Optional.empty() : Optional.of(member.warning(ignored));
    }

    private void refuseConfigurationOfAnother() throws StartFailure {
        if (!config.addresses().namesPeers() || config.peerUrls().stream().anyMatch(addresses::contains)) {
            return;
        }
        for (MemberInfo other : identity.members()) {
            if (!isSelf(other) && other.peerUrls().stream().anyMatch(config.peerUrls()::contains)) {
                throw new StartFailure("data directory " + config.dataDir() + " belongs to member "
                        + Long.toHexString(identity.memberId()) + ", but "
                        + String.join(",", config.peerUrls()) + " is the address of member " + other.hexId()
                        + "; choose that member's --data-dir, or run etcdctl readdress if the addresses have changed");
            }
        }
    }

    // The member would start, but stay cut off.
    private void refusePlainPeers() throws StartFailure {
        if (identity.members().size() == 1 || config.tls().toPeers().allowsPlain()) {
            return;
        }
        for (MemberInfo member : identity.members()) {
            if (!member.peerUrls().isEmpty()
                    && member.peerUrls().stream()
                            .allMatch(url -> SecretFlags.plainUrl(url).isPresent())) {
                throw new StartFailure(
                        "the cluster lists member " + member.hexId() + " at " + String.join(",", member.peerUrls())
                                + ", but a cluster secret needs TLS;"
                                + " set --cluster-secret-transition until etcdctl member update has given every member an https URL");
            }
        }
    }

    private List<String> ignored() {
        List<String> flags = new ArrayList<>();
        switch (config.source()) {
            case ClusterSource.Listed listed
            when listed.cluster().clusterId() != identity.clusterId() -> {
                boolean sameMembers = addresses(listed.cluster().members()).equals(addresses(identity.members()));
                if (!sameMembers) {
                    flags.add("--initial-cluster");
                } else if (isFoundedByItsMembers()) {
                    flags.add("--initial-cluster-token");
                }
            }
            case ClusterSource.Discovery discovered -> compareToken(discovered.url(), "--discovery", flags);
            case ClusterSource.Token token -> compareToken(token.token(), "--discovery-token", flags);
            case ClusterSource.Listed _,
                    ClusterSource.Alone _,
                    ClusterSource.DnsRecords _,
                    ClusterSource.V04Peers _ -> {}
        }
        if (config.addresses().namesPeers() && !addresses.equals(new TreeSet<>(config.peerUrls()))) {
            flags.add(
                    config.source() instanceof ClusterSource.V04Peers
                            ? "--peer-addr"
                            : "--initial-advertise-peer-urls");
        }
        return flags;
    }

    private void compareToken(String token, String flag, List<String> flags) {
        // The ID of a member that joined later does not follow from the token.
        boolean joined = config.join().isPresent() && !identity.founders().contains(identity.memberId());
        if (joined || MemberIds.member(addresses, token) == identity.memberId()) {
            LOG.info(
                    "discovery token ignored since a cluster has already been initialized. Valid log found at \"{}\"",
                    config.dataDir());
        } else {
            flags.add(flag);
        }
    }

    // Only then do other ids follow from another token.
    private boolean isFoundedByItsMembers() {
        return !identity.fromBackup()
                && new HashSet<>(identity.founders())
                        .equals(identity.members().stream().map(MemberInfo::id).collect(Collectors.toSet()));
    }

    private String warning(List<String> ignored) {
        String id = Long.toHexString(identity.memberId());
        return String.join(", ", ignored) + " ignored, because " + config.dataDir() + " holds member " + id
                + " of cluster " + Long.toHexString(identity.clusterId()) + " at " + String.join(",", addresses)
                + "; etcdctl member update " + id
                + " URL moves it (without a quorum: etcdctl readdress), another --data-dir starts another member";
    }

    private boolean isSelf(MemberInfo member) {
        return member.id() == identity.memberId();
    }

    private static Set<String> addresses(List<MemberInfo> members) {
        return members.stream()
                .flatMap(member -> member.peerUrls().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}

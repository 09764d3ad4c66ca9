package io.muster.keyspace.server;

import io.muster.common.tls.TlsRefusal;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.storage.MemberIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Refuses starts that would begin a new history beside a running cluster with the same ID.
final class NewHistoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(NewHistoryCheck.class);
    private static final Duration BOOT_TIME = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private record Peer(long id, String url, RunningCluster cluster) {}

    private NewHistoryCheck() {}

    /// Checks `--force-new-cluster`, which is easily left in the configuration, or set on several members.
    ///
    /// @param repeated whether the previous start had the flag too; the others then get time to boot
    /// @throws StartFailure when the cluster runs without this member, or has a quorum with it
    static void ofForcedStart(MemberIdentity identity, boolean repeated, ClientTls tls)
            throws StartFailure, InterruptedException {
        refuseForcedStart(identity, tls, LOG::info);
        if (repeated && identity.members().size() > 1) {
            LOG.warn(
                    "--force-new-cluster was also set at the previous start, and members were added since; waiting {} s"
                            + " for them before removing them. If the flag was left by mistake, stop this member and"
                            + " remove it",
                    BOOT_TIME.toSeconds());
            long deadline = System.nanoTime() + BOOT_TIME.toNanos();
            while (System.nanoTime() < deadline) {
                Thread.sleep(POLL_INTERVAL);
                refuseForcedStart(identity, tls, LOG::debug);
            }
        }
    }

    private static void refuseForcedStart(MemberIdentity identity, ClientTls tls, Consumer<String> log)
            throws StartFailure, InterruptedException {
        List<PeerProbe> probes = probe(identity, tls, log);
        List<Peer> running = running(identity, probes);
        String refused = "--force-new-cluster refused: cluster " + Long.toHexString(identity.clusterId());
        boolean hasSecret = !tls.secrets().isEmpty();
        for (PeerProbe probe : probes) {
            if (probe instanceof PeerProbe.RefusedByTls found && mayHideCluster(found.cause(), hasSecret)) {
                throw new StartFailure(refused + " may still run: " + found.describe()
                        + ". If that server is no member, stop it, or use etcdctl recover --assume-lost");
            }
        }
        List<Peer> without = running.stream()
                .filter(peer -> peer.cluster().member(identity.memberId()).isEmpty())
                .toList();
        if (!without.isEmpty()) {
            throw new StartFailure(refused + " already runs without this member, on " + describe(without)
                    + ". To join it, remove the flag, and start with --join and an empty data directory."
                    + " To replace its data with this member's, stop it first");
        }
        if (!running.isEmpty() && haveQuorum(identity, running)) {
            throw new StartFailure(refused + " has a quorum with this member and the members running on "
                    + describe(running)
                    + ". To rejoin them, remove --force-new-cluster and ETCD_FORCE_NEW_CLUSTER. To replace their"
                    + " data with this member's, stop them first");
        }
    }

    // A copy for a drill has other certificates, with which the flag works as in etcd. A certificate that fails only
    // by its dates comes from this cluster's CA.
    private static boolean mayHideCluster(TlsRefusal cause, boolean hasSecret) {
        return hasSecret
                || cause instanceof TlsRefusal.OutsideValidity
                || (cause instanceof TlsRefusal.UnknownCa ca && ca.derived());
    }

    // The data directory's list of members does not mark learners, but the running members do.
    private static boolean haveQuorum(MemberIdentity identity, List<Peer> running) {
        List<Long> voters = identity.members().stream()
                .map(MemberInfo::id)
                .filter(id -> !running.stream().allMatch(peer -> peer.cluster()
                        .member(id)
                        .filter(MemberInfo::learner)
                        .isPresent()))
                .toList();
        long others = running.stream()
                .map(Peer::id)
                .distinct()
                .filter(id -> id != identity.memberId() && voters.contains(id))
                .count();
        return others > 0 && 2 * (others + (voters.contains(identity.memberId()) ? 1 : 0)) > voters.size();
    }

    /// Checks the first start from a restored snapshot, where the links cannot compare histories: a cluster at
    /// version 1 may have members of an earlier build, and no cluster accepts links from an ID that it has removed.
    ///
    /// @throws StartFailure when this member has already run in such a cluster
    static void ofRestore(MemberIdentity identity, ClientTls tls) throws StartFailure, InterruptedException {
        List<Peer> running = running(identity, probe(identity, tls, LOG::info)).stream()
                .filter(peer -> peer.cluster()
                        .member(identity.memberId())
                        .map(self -> peer.cluster().version() == ClusterRecord.FIRST_VERSION && hasStarted(self))
                        .orElse(true))
                .toList();
        if (!running.isEmpty()) {
            throw new StartFailure("this member belongs to another history than its cluster: it was restored from a"
                    + " snapshot, but has already run with the members running on " + describe(running)
                    + ". To keep their data, start this member with --join and an"
                    + " empty data directory. To restore the snapshot, stop all members first and restore each from"
                    + " the same file");
        }
    }

    private static List<PeerProbe> probe(MemberIdentity identity, ClientTls tls, Consumer<String> log)
            throws InterruptedException {
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            List<PeerProbe> probes = PeerProbe.all(http, others(identity));
            probes.stream()
                    .filter(probe -> !(probe instanceof PeerProbe.Responding))
                    .forEach(probe -> log.accept("could not get cluster response from " + probe.describe()));
            return probes;
        }
    }

    // Members may have swapped addresses, so the URL identifies only one that does not send its ID. A member that has
    // lost its disk responds too, but knows of no started member.
    private static List<Peer> running(MemberIdentity identity, List<PeerProbe> probes) {
        List<Peer> running = new ArrayList<>();
        for (MemberInfo member : others(identity)) {
            for (PeerProbe.Responding found : PeerProbe.responding(probes)) {
                RunningCluster cluster = found.cluster();
                if (member.peerUrls().contains(found.url())
                        && cluster.clusterId() == identity.clusterId()
                        && cluster.hasStarted()) {
                    running.add(
                            new Peer(cluster.memberId() == 0 ? member.id() : cluster.memberId(), found.url(), cluster));
                }
            }
        }
        return running;
    }

    private static List<MemberInfo> others(MemberIdentity identity) {
        return identity.members().stream()
                .filter(member -> member.id() != identity.memberId())
                .toList();
    }

    private static String describe(List<Peer> peers) {
        return peers.stream().map(Peer::url).collect(Collectors.joining(" and "));
    }

    private static boolean hasStarted(MemberInfo member) {
        return !member.name().isEmpty();
    }
}

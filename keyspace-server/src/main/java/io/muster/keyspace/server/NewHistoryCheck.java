package io.muster.keyspace.server;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.BootstrapHttp;
import io.muster.keyspace.server.bootstrap.RunningCluster;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.process.StartFailure;
import io.muster.keyspace.server.tls.ClientTls;
import io.muster.keyspace.server.webclient.WebClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Refuses starts that would begin a new history beside a running cluster with the same ID.
final class NewHistoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(NewHistoryCheck.class);

    private NewHistoryCheck() {}

    /// Checks `--force-new-cluster`, which is easily left in the configuration.
    ///
    /// @throws StartFailure when this member and those that respond are a quorum
    static void ofForcedStart(MemberIdentity identity, ClientTls tls) throws StartFailure, InterruptedException {
        // A member that has lost its disk responds too, but knows of no started member.
        List<String> running =
                responding(identity, tls, cluster -> cluster.members().stream().anyMatch(NewHistoryCheck::hasStarted));
        if (!running.isEmpty() && 2 * (running.size() + 1) > identity.members().size()) {
            throw new StartFailure("--force-new-cluster refused: cluster " + Long.toHexString(identity.clusterId())
                    + " has a quorum with this member and the running members " + String.join(", ", running)
                    + ". To rejoin them, remove --force-new-cluster and ETCD_FORCE_NEW_CLUSTER. To replace their"
                    + " data with this member's, stop them first");
        }
    }

    /// Checks the first start from a restored snapshot. A cluster at version 1 may have members of an earlier build,
    /// whose links do not compare histories.
    ///
    /// @throws StartFailure when this member has already run in such a cluster
    static void ofRestore(MemberIdentity identity, ClientTls tls) throws StartFailure, InterruptedException {
        List<String> running = responding(
                identity,
                tls,
                cluster -> cluster.version() == ClusterRecord.FIRST_VERSION
                        && cluster.member(identity.memberId())
                                .filter(NewHistoryCheck::hasStarted)
                                .isPresent());
        if (!running.isEmpty()) {
            throw new StartFailure("this member belongs to another history than its cluster: it was restored from a"
                    + " snapshot, but has already run with the running members " + String.join(", ", running)
                    + ". To keep their data, remove this member (etcdctl member remove) and add it again with an"
                    + " empty data directory. To restore the snapshot, stop all members first and restore each from"
                    + " the same file");
        }
    }

    private static List<String> responding(MemberIdentity identity, ClientTls tls, Predicate<RunningCluster> counted)
            throws InterruptedException {
        List<String> running = new ArrayList<>();
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            for (MemberInfo member : identity.members()) {
                if (member.id() != identity.memberId()
                        && RunningCluster.askTwice(http, member.peerUrls(), LOG::info)
                                .filter(cluster -> cluster.clusterId() == identity.clusterId())
                                .filter(counted)
                                .isPresent()) {
                    running.add(member.hexId() + " at " + String.join(",", member.peerUrls()));
                }
            }
        }
        return running;
    }

    private static boolean hasStarted(MemberInfo member) {
        return !member.name().isEmpty();
    }
}

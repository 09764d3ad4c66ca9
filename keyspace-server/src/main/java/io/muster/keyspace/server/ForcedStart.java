package io.muster.keyspace.server;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.BootstrapHttp;
import io.muster.keyspace.server.bootstrap.RunningCluster;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.process.StartFailure;
import io.muster.keyspace.server.tls.ClientTls;
import io.muster.keyspace.server.webclient.WebClient;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Refuses `--force-new-cluster` while the cluster has a quorum. The flag is easily left in the configuration, and the
/// member would then serve stale data under the ID of a cluster that still runs.
final class ForcedStart {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedStart.class);

    private ForcedStart() {}

    /// @throws StartFailure when this member and those that respond are a quorum
    static void check(MemberIdentity identity, ClientTls tls) throws StartFailure, InterruptedException {
        List<String> running = new ArrayList<>();
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            for (MemberInfo member : identity.members()) {
                if (member.id() != identity.memberId()
                        && RunningCluster.ask(http, member.peerUrls(), LOG::info)
                                .filter(cluster -> cluster.clusterId() == identity.clusterId() && hasData(cluster))
                                .isPresent()) {
                    running.add(member.hexId() + " at " + String.join(",", member.peerUrls()));
                }
            }
        }
        if (!running.isEmpty() && 2 * (running.size() + 1) > identity.members().size()) {
            throw new StartFailure("--force-new-cluster refused: cluster " + Long.toHexString(identity.clusterId())
                    + " has a quorum with this member and the running members " + String.join(", ", running)
                    + ". To rejoin them, remove --force-new-cluster and ETCD_FORCE_NEW_CLUSTER. To replace their"
                    + " data with this member's, stop them first");
        }
    }

    // A member that has lost its disk responds too, but knows of no started member.
    private static boolean hasData(RunningCluster cluster) {
        return cluster.members().stream().anyMatch(member -> !member.name().isEmpty());
    }
}

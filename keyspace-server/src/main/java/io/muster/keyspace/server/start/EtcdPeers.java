package io.muster.keyspace.server.start;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.start.step.StartInput;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.cluster.PeerProbe;
import io.muster.storage.MemberIdentity;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Keeps a server from migrating one member of a cluster that still runs etcd. The member could not join it, and the
/// tool that has installed it could not put etcd back.
public final class EtcdPeers {
    private EtcdPeers() {}

    /// The peer URLs to ask.
    public static List<String> urls(MemberIdentity own) {
        return StartInput.peerUrls(peers(own)).toList();
    }

    /// Why the migration must wait, given the results for [#urls]. Servers that wait do not respond as etcd, so a swap
    /// of all members ends the wait in any order.
    public static Optional<Problem> obstacle(MemberIdentity own, List<PeerProbe> probes) {
        List<String> etcd = PeerProbe.responding(probes).stream()
                .filter(found -> found.cluster().clusterId() == own.clusterId()
                        && found.cluster().founders().isEmpty())
                .map(PeerProbe::url)
                .toList();
        List<MemberInfo> peers = peers(own);
        List<String> running = peers.stream()
                .filter(peer -> !Collections.disjoint(peer.peerUrls(), etcd))
                .map(peer -> peer.name().isEmpty() ? peer.hexId() : peer.name())
                .sorted()
                .toList();
        return 2 * running.size() <= peers.size()
                ? Optional.empty()
                : Optional.of(
                        new Problem(
                                true,
                                "migration",
                                "",
                                "this server waits, and leaves etcd's files untouched, because "
                                        + String.join(", ", running)
                                        + " still run etcd, with which Muster cannot form a cluster",
                                "to migrate, stop etcd on the other members and start Muster there; to go back, stop this server and start etcd"));
    }

    /// The same for a server that already waits. An etcd that merely restarts must not end the wait, and the server
    /// could do nothing until a peer has migrated.
    public static Optional<Problem> obstacleAfterWait(MemberIdentity own, List<PeerProbe> probes) {
        boolean migrated = PeerProbe.responding(probes).stream()
                .anyMatch(found -> found.cluster().clusterId() == own.clusterId()
                        && !found.cluster().founders().isEmpty());
        return obstacle(own, probes)
                .or(
                        () -> migrated
                                ? Optional.empty()
                                : Optional.of(
                                        new Problem(
                                                true,
                                                "migration",
                                                "",
                                                "this server waits, and leaves etcd's files untouched, until another member runs Muster",
                                                "to migrate, start Muster on the other members, or restart this server; to go back, stop this server and start etcd")));
    }

    private static List<MemberInfo> peers(MemberIdentity own) {
        return own.members().stream()
                .filter(member -> member.id() != own.memberId() && !member.learner())
                .toList();
    }
}

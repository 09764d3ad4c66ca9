package io.muster.keyspace.server.ready;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.ready.SpareReadiness.Witness;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.peer.MemberFigures;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Asks every voter of a cluster at its peer port, for [SpareReadiness]. A response is the only evidence that a voter
/// runs: the others notice its loss only after a timeout.
public final class VoterSurvey {
    /// The requests. Their futures complete normally, within a timeout.
    public interface PeerPorts {
        CompletableFuture<List<PeerProbe>> probe(List<String> urls);

        CompletableFuture<Optional<MemberFigures>> figures(MemberInfo member);
    }

    private final PeerPorts peers;

    // Asked first, because the address of a former member would cost a timeout.
    private volatile List<String> lastUrls = List.of();

    public VoterSurvey(PeerPorts peers) {
        this.peers = peers;
    }

    /// Asks the members now.
    ///
    /// @param known peer URLs at which members have been
    public CompletableFuture<SpareReadiness> run(long clusterId, List<String> known) {
        return alsoAt(lastUrls, List.of())
                .thenCompose(probes -> alsoAt(bestView(probes, clusterId).isEmpty() ? known : List.of(), probes))
                .thenCompose(probes -> alsoAt(urlsOf(listed(probes, clusterId)), probes))
                .thenCompose(probes -> judge(probes, clusterId));
    }

    private CompletableFuture<List<PeerProbe>> alsoAt(List<String> urls, List<PeerProbe> earlier) {
        List<String> further = urls.stream()
                .filter(url -> earlier.stream().noneMatch(probe -> probe.url().equals(url)))
                .toList();
        return further.isEmpty()
                ? CompletableFuture.completedFuture(earlier)
                : peers.probe(further).thenApply(more -> Stream.concat(earlier.stream(), more.stream())
                        .toList());
    }

    private CompletableFuture<SpareReadiness> judge(List<PeerProbe> probes, long clusterId) {
        List<MemberInfo> listed = listed(probes, clusterId);
        if (!listed.isEmpty()) {
            lastUrls = urlsOf(listed);
        }
        List<CompletableFuture<Witness>> witnesses = listed.stream()
                .flatMap(member -> views(probes, clusterId)
                        .filter(found -> isFrom(member, found))
                        .limit(1)
                        .map(found -> peers.figures(member)
                                .thenApply(figures -> new Witness(member, found.cluster(), figures))))
                .toList();
        return CompletableFuture.allOf(witnesses.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> SpareReadiness.of(
                        listed, witnesses.stream().map(CompletableFuture::join).toList()));
    }

    // The address may belong to a successor by now. etcd and releases before 0.3.0 send no ID.
    private static boolean isFrom(MemberInfo member, PeerProbe.Responding found) {
        long sender = found.cluster().memberId();
        return member.peerUrls().contains(found.url()) && (sender == 0 || sender == member.id());
    }

    private static List<MemberInfo> listed(List<PeerProbe> probes, long clusterId) {
        return bestView(probes, clusterId).stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> !member.learner())
                .toList();
    }

    // That of the leader, or else of a member that has one.
    private static Optional<RunningCluster> bestView(List<PeerProbe> probes, long clusterId) {
        return views(probes, clusterId)
                .map(PeerProbe.Responding::cluster)
                .max(Comparator.comparing((RunningCluster view) -> view.leaderId() != 0)
                        .thenComparing(view -> view.leaderId() == view.memberId()));
    }

    private static Stream<PeerProbe.Responding> views(List<PeerProbe> probes, long clusterId) {
        return PeerProbe.responding(probes).stream()
                .filter(found -> found.cluster().clusterId() == clusterId);
    }

    private static List<String> urlsOf(List<MemberInfo> members) {
        return members.stream().flatMap(member -> member.peerUrls().stream()).toList();
    }
}

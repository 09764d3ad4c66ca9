package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.common.os.ServiceCondition;
import io.muster.common.os.ServiceCondition.Level;
import io.muster.common.tls.TlsAdvice;
import io.muster.common.tls.TlsRefusal;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.PeerFigures;
import io.muster.member.peer.Vitals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Whether a proxy reaches its cluster and, if it was meant to be a member, whether the cluster lacks one. It asks the
/// peer ports, which need no user.
///
/// @param known the peer URLs with which the proxy has started
record ProxyCondition(ServerConfig config, ClusterFile file, List<String> known, ClientTls tls) {
    ServiceCondition get() throws InterruptedException {
        boolean fallback = config.proxy().fallback();
        String role = fallback ? "this server runs as a proxy, because its cluster was full" : "this server is a proxy";
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            List<String> failures = new ArrayList<>();
            // The file exists once a member has responded.
            Optional<List<String>> saved = file.read();
            Optional<RunningCluster> cluster = RunningCluster.ask(http, saved.orElse(known), failures::add);
            if (cluster.isEmpty() || saved.isEmpty()) {
                Optional<String> refusal = cluster.isEmpty() ? refusal(http, saved.orElse(known)) : Optional.empty();
                return new ServiceCondition(
                        fallback ? Level.FAILED : Level.WAITING,
                        role + ", and it reaches no member; "
                                + refusal.orElse("start the members, or check the network and "
                                        + (config.tls().secret().isPresent()
                                                ? "the cluster secret " + failures
                                                : "the peer certificates")));
            }
            return fallback ? ofFallback(role, http, cluster.get()) : new ServiceCondition(Level.OK, role);
        } catch (IOException e) {
            return new ServiceCondition(Level.FAILED, role + ", and cannot read its members: " + Reason.of(e));
        }
    }

    private ServiceCondition ofFallback(String role, WebClient http, RunningCluster cluster)
            throws InterruptedException {
        List<MemberInfo> voters =
                cluster.members().stream().filter(member -> !member.learner()).toList();
        List<MemberInfo> running = new ArrayList<>();
        for (MemberInfo voter : voters) {
            if (RunningCluster.ask(http, voter.peerUrls(), _ -> {})
                    .filter(found -> found.clusterId() == cluster.clusterId())
                    // etcd and releases before 0.3.0 send no ID.
                    .filter(found -> found.memberId() == 0 || found.memberId() == voter.id())
                    .isPresent()) {
                running.add(voter);
            }
        }
        int meant = Math.max(voters.size(), targetSize(running));
        String remedy = "node-agent join makes it a member"
                + (config.promotesProxy() ? "; it is" : "; with join: auto, it is")
                + " promoted by itself when a place opens";
        if (running.size() == meant || running.size() > voters.size() / 2 + 1) {
            return new ServiceCondition(Level.NOTE, role + ". " + remedy);
        }
        boolean heals = config.promotesProxy()
                && config.join().orElseThrow().replaceAfter().isPositive();
        return new ServiceCondition(
                heals ? Level.WAITING : Level.FAILED,
                role + ", but only " + running.size() + " of " + meant
                        + " members run, so the cluster tolerates no failure. "
                        + (heals
                                ? "It replaces a lost member after join-replace-after"
                                : refusal(
                                                        http,
                                                        voters.stream()
                                                                .filter(voter -> !running.contains(voter))
                                                                .flatMap(voter -> voter.peerUrls().stream())
                                                                .toList())
                                                .orElse(
                                                        "Start the missing member, or if it is lost, run etcdctl member remove ID")
                                        + ". " + remedy));
    }

    private Optional<String> refusal(WebClient http, List<String> peerUrls) throws InterruptedException {
        for (PeerProbe probe : PeerProbe.at(http, peerUrls)) {
            if (probe instanceof PeerProbe.RefusedByTls(String url, TlsRefusal cause, String reason)) {
                return Optional.of("TLS fails with " + url + ": "
                        + TlsAdvice.of(cause, reason, !tls.secrets().isEmpty(), "this machine")
                                .line());
            }
        }
        return Optional.empty();
    }

    // 0 if the members are etcd, or of an earlier release.
    private int targetSize(List<MemberInfo> running) {
        try (PeerFigures figures = new PeerFigures(tls)) {
            return running.stream()
                    .findFirst()
                    .flatMap(member -> figures.ask(member).join())
                    .map(MemberFigures::vitals)
                    .map(Vitals::targetSize)
                    .orElse(0);
        }
    }
}

package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.SrvCluster;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.pod.ScaleDown;
import io.muster.keyspace.server.token.AddressPublisher;
import io.muster.keyspace.server.token.RemoteToken;
import io.muster.member.Member;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.Healing;
import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenRehearsal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Looks for the cluster as a new machine with this member's settings would, for the promise of `etcdctl
/// doctor`.
///
/// @param scaleDown starts after the client port
record ReplacementRehearsal(
        ServerConfig config,
        JoinSettings settings,
        Member member,
        ClientTls toPeers,
        Optional<AddressPublisher> publisher,
        Future<Optional<ScaleDown>> scaleDown) {
    private static final Duration REPAIR_LIMIT = Duration.ofSeconds(2);

    /// Empty unless the member has `--join auto` or `--join kubernetes`.
    static Optional<Healing> of(
            ServerConfig config,
            Member member,
            ClientTls toPeers,
            Optional<AddressPublisher> publisher,
            Future<Optional<ScaleDown>> scaleDown) {
        return config.join()
                .filter(settings -> settings.endpoints().isEmpty())
                .map(settings -> new ReplacementRehearsal(config, settings, member, toPeers, publisher, scaleDown))
                .map(rehearsal -> new Healing(
                        rehearsal.source(),
                        rehearsal.settings.replaceAfter(),
                        () -> CompletableFuture.supplyAsync(rehearsal::run, Thread::startVirtualThread)));
    }

    private String source() {
        if (settings.pod().isPresent()) {
            return "the StatefulSet";
        }
        return switch (config.source()) {
            case ClusterSource.Discovery _, ClusterSource.Token _ -> "the discovery token";
            case ClusterSource.DnsRecords _ -> "the DNS records";
            case ClusterSource.Listed _, ClusterSource.Alone _, ClusterSource.V04Peers _ -> "--initial-cluster";
        };
    }

    private Rehearsal run() {
        try {
            Rehearsal found = settings.pod().isPresent() ? askKubernetes() : askSource();
            if (!(found instanceof Rehearsal.Directed(long clusterId, List<String> peerUrls))) {
                return found;
            }
            Optional<Rehearsal> obstacle =
                    new JoinTrial(config, settings, member.clusterId(), member.history()).obstacle(otherVoters());
            return obstacle.isPresent() ? obstacle.get() : new Rehearsal.Directed(clusterId, withAliases(peerUrls));
        } catch (InterruptedException e) {
            return new Rehearsal.Unfinished("it was interrupted");
        } catch (RuntimeException e) {
            return new Rehearsal.Unfinished(e.getClass().getSimpleName());
        }
    }

    private Rehearsal askKubernetes() throws InterruptedException {
        try {
            Optional<ScaleDown> started = scaleDown.get();
            return started.isEmpty()
                    ? new Rehearsal.Astray("the pod has no service account")
                    : new Rehearsal.Directed(0, started.get().peerUrlsOfPods());
        } catch (IOException | ExecutionException e) {
            return new Rehearsal.Astray(Reason.of(e));
        }
    }

    private Rehearsal askSource() throws InterruptedException {
        return switch (config.source()) {
            case ClusterSource.Discovery _, ClusterSource.Token _ -> askToken();
            case ClusterSource.Listed(InitialCluster listed, Optional<String> _) ->
                listed.named(config.name()).isPresent()
                        ? directedBy(listed)
                        : new Rehearsal.Astray("it does not name " + config.name());
            case ClusterSource.DnsRecords records -> askDns(records);
            case ClusterSource.Alone _, ClusterSource.V04Peers _ ->
                new Rehearsal.Astray("--join=auto needs it, or the discovery of etcd 2 or 3");
        };
    }

    private Rehearsal askDns(ClusterSource.DnsRecords records) {
        try {
            return directedBy(SrvCluster.lookUp(
                    records.domain(), records.service(), records.token(), config.name(), config.peerUrls(), _ -> {}));
        } catch (IllegalArgumentException e) {
            return new Rehearsal.Astray(String.valueOf(e.getMessage()));
        }
    }

    private Rehearsal directedBy(InitialCluster listed) {
        return new Rehearsal.Directed(config.joining() ? 0 : listed.clusterId(), peerUrls(listed.members()));
    }

    private Rehearsal askToken() throws InterruptedException {
        try {
            // A token that the member can repair is no problem.
            if (publisher.isPresent()) {
                publisher.get().check(REPAIR_LIMIT).get();
            }
            return TokenRehearsal.of(RemoteToken.of(config).orElseThrow().read().get());
        } catch (ExecutionException e) {
            return new Rehearsal.Astray(TokenFailure.of(e).reason());
        }
    }

    // A list or a DNS record may name a member by another host than the member list does.
    private List<String> withAliases(List<String> named) throws InterruptedException {
        List<MemberInfo> members = member.members();
        long matched = members.stream()
                .filter(each -> member.voters().contains(each.id()) && !Collections.disjoint(each.peerUrls(), named))
                .count();
        List<String> unknown =
                named.stream().filter(url -> !peerUrls(members).contains(url)).toList();
        if (matched > 1 || unknown.isEmpty()) {
            return named;
        }
        List<String> urls = new ArrayList<>(named);
        try (WebClient http = BootstrapHttp.toPeers(toPeers)) {
            for (PeerProbe.Responding found : PeerProbe.responding(PeerProbe.at(http, unknown))) {
                members.stream()
                        .filter(each -> found.expecting(member.clusterId(), each.id()) instanceof PeerProbe.Responding)
                        .forEach(each -> urls.addAll(each.peerUrls()));
            }
        }
        return urls;
    }

    // A voter that is down has its own finding.
    private List<MemberInfo> otherVoters() {
        return member.members().stream()
                .filter(each -> each.id() != member.id()
                        && member.voters().contains(each.id())
                        && member.isConnected(each.id())
                        && !each.clientUrls().isEmpty())
                .toList();
    }

    private static List<String> peerUrls(List<MemberInfo> members) {
        return members.stream()
                .flatMap(each -> each.peerUrls().stream())
                .distinct()
                .toList();
    }
}

package io.muster.keyspace.server.join;

import io.muster.http.client.WebClient;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import java.util.List;
import java.util.stream.Stream;

/// What the peer ports at a cluster's known addresses show.
///
/// @param responses those of members that belong to the cluster and have its data
record Sighting(List<PeerProbe> probes, List<RunningCluster> responses) {
    /// The registered and the published peer URLs.
    static List<String> addresses(KnownCluster known) {
        return Stream.concat(
                        known.hints().stream(),
                        known.initial().members().stream().flatMap(member -> member.peerUrls().stream()))
                .toList();
    }

    /// The ID that the token names.
    static long clusterId(KnownCluster known) {
        return known.publishedId() == 0 ? known.initial().clusterId() : known.publishedId();
    }

    /// @param expected the cluster's ID, because an address may have been given to another cluster's machine; 0 for any
    static Sighting at(WebClient http, List<String> peerUrls, long expected) throws InterruptedException {
        List<PeerProbe> probes = PeerProbe.at(http, peerUrls);
        return new Sighting(
                probes,
                PeerProbe.responding(probes).stream()
                        .map(PeerProbe.Responding::cluster)
                        .filter(cluster -> cluster.hasStarted() && (expected == 0 || cluster.clusterId() == expected))
                        .toList());
    }

    List<MemberInfo> members() {
        return responses.stream().flatMap(cluster -> cluster.members().stream()).toList();
    }

    /// The client URLs to which this server may send its credentials.
    List<String> endpoints(ServerConfig config) {
        // The password must not leave unencrypted if this member's own clients use TLS.
        boolean secure = config.addresses().advertiseClients().stream().anyMatch(ServerUrl::secure);
        // A request to a frozen member would wait for its timeout again.
        List<String> silent = probes.stream()
                .filter(probe -> !(probe instanceof PeerProbe.Responding))
                .map(PeerProbe::url)
                .toList();
        return members().stream()
                .filter(member -> !silent.containsAll(member.peerUrls()))
                .flatMap(member -> member.clientUrls().stream())
                .filter(url -> url.startsWith("https:") || (!secure && url.startsWith("http:")))
                .distinct()
                .toList();
    }

    List<String> describe() {
        return probes.stream().map(PeerProbe::describe).toList();
    }
}

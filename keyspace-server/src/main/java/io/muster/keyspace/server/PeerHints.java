package io.muster.keyspace.server;

import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.SrvCluster;
import io.muster.member.Member;
import io.muster.member.cluster.InitialCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Gives a running member the peer URLs in its flags or in the DNS, at which it may find members that have
/// moved.
final class PeerHints {
    private static final Duration DNS_INTERVAL = Duration.ofSeconds(5);

    private PeerHints() {}

    static void begin(ClusterSource source, Member member) {
        switch (source) {
            case ClusterSource.Listed(InitialCluster listed) ->
                member.hint(
                        "flags",
                        listed.members().stream()
                                .flatMap(each -> each.peerUrls().stream())
                                .toList());
            case ClusterSource.V04Peers peers ->
                member.hint(
                        "flags",
                        peers.peers().stream().map(peer -> "http://" + peer).toList());
            case ClusterSource.DnsRecords records -> followDns(records, member);
            // The member's job at the token gives those.
            case ClusterSource.Discovery _, ClusterSource.Token _, ClusterSource.Alone _ -> {}
        }
    }

    private static void followDns(ClusterSource.DnsRecords records, Member member) {
        var busy = new AtomicBoolean();
        member.repeat(
                () -> {
                    if (member.addresses().lacksPeers() && busy.compareAndSet(false, true)) {
                        Thread.ofVirtual().name("dns-hints").start(() -> {
                            try {
                                member.hint("dns", SrvCluster.peerUrls(records.domain(), records.service()));
                            } finally {
                                busy.set(false);
                            }
                        });
                    }
                },
                DNS_INTERVAL);
    }
}

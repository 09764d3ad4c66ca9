package io.muster.keyspace.server.join;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.storage.MemberIdentity;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Recognizes a copy of a running member's data directory. Two servers with one identity would vote twice.
public final class CloneCheck {
    private CloneCheck() {}

    /// The refusal for this server, if its member runs at a peer URL that is not this server's.
    public static Optional<String> objection(ServerConfig config, MemberIdentity identity, ClientTls toPeers)
            throws InterruptedException {
        List<MemberInfo> elsewhere = identity.members().stream()
                .filter(member -> member.id() == identity.memberId()
                        && config.addresses().namesPeers()
                        && Collections.disjoint(member.peerUrls(), config.peerUrls()))
                .toList();
        if (elsewhere.isEmpty()) {
            return Optional.empty();
        }
        try (WebClient http = BootstrapHttp.toPeers(toPeers)) {
            return PeerProbe.responding(PeerProbe.all(http, elsewhere)).stream()
                    .filter(found -> found.cluster().clusterId() == identity.clusterId()
                            && found.cluster().memberId() == identity.memberId())
                    .findFirst()
                    .map(found -> "member " + Long.toHexString(identity.memberId()) + " of " + config.dataDir()
                            + " runs at " + found.url() + ", not at " + String.join(",", config.peerUrls())
                            + ". If this machine is a clone, empty that directory and give the machine its own ID;"
                            + " otherwise correct --initial-advertise-peer-urls");
        }
    }

    /// Fails with an exit status after which the units do not restart. A later start could miss the original.
    public static void refuseStart(ServerConfig config, MemberIdentity identity, ClientTls toPeers)
            throws StartFailure, InterruptedException {
        Optional<String> objection = objection(config, identity, toPeers);
        if (objection.isPresent()) {
            throw new StartFailure(Joiner.CONFLICT, List.of(objection.get()));
        }
    }
}

package io.muster.bench.chaos;

import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.Map;

/// The replacement of one member by another at the same address.
final class Replacement {
    private static final Duration END_LIMIT = Duration.ofSeconds(20);

    private final ChaosCluster cluster;
    private final ChaosMember member;
    private final V2Client via;
    private final String id;

    Replacement(ChaosCluster cluster, ChaosMember member) {
        this.cluster = cluster;
        this.member = member;
        this.via = cluster.others(member).getFirst().client();
        this.id = member.id();
    }

    /// Asks another member to remove it, and waits for the removal.
    void remove() {
        cluster.expectedFailures().end(member.number(), "the member has been permanently removed from the cluster");
        Eventually.await(
                "the removal of " + member.name(),
                ChaosCluster.RECOVERY_LIMIT,
                () -> via.delete("/v2/members/" + id),
                // The last two mean that an earlier request succeeded, although its answer was lost.
                status -> status == 204 || status == 404 || status == 410);
    }

    /// Waits for the removed member to stop by itself, then adds and starts the new one.
    ///
    /// @return whether the old one stopped and the new one was added
    boolean endsAndIsReplaced() {
        if (!member.running().endsWithin(END_LIMIT)) {
            return false;
        }
        String url = cluster.network().advertisedPeerUrl(member.number());
        V2Client.Reply added = Eventually.await(
                "a new member to be added",
                ChaosCluster.RECOVERY_LIMIT,
                () -> via.postJson("/v2/members", "{\"peerURLs\":[\"" + url + "\"]}"),
                reply -> reply.status() == 201 || reply.status() == 409);
        if (added.status() != 201) {
            return false;
        }
        long newId = Long.parseUnsignedLong(added.json().path("id").asText(), 16);
        cluster.network().know(Map.of(newId, member.number()));
        member.join(cluster.initialCluster(cluster.members()));
        return true;
    }
}

package io.muster.dist;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;

/// Waits for what a healthy member may still lack.
final class MemberWaits {
    private MemberWaits() {}

    /// Waits until every member lists the client URLs of all. From then on, the members write nothing on their own.
    static void published(StaticCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            published(cluster.client(member));
        }
    }

    /// Waits until this member lists a client URL for every member.
    static void published(V2Client member) {
        Eventually.await(member.base() + " to list the client URLs of all members", () -> {
            JsonNode members = member.get("/v2/members").json().path("members");
            return !members.isEmpty()
                    && members.valueStream()
                            .noneMatch(each -> each.path("clientURLs").isEmpty());
        });
    }

    /// Waits until this member has applied everything that was acknowledged before the call.
    static void caughtUp(V2Client member) {
        Eventually.await("a quorum read on " + member.base(), () -> member.get("/v2/keys/?quorum=true")
                .ok());
    }
}

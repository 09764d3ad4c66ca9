package io.muster.member.token;

import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import java.util.Optional;
import java.util.stream.Stream;

/// Where a token would lead a new machine.
public final class TokenRehearsal {
    private TokenRehearsal() {}

    public static Rehearsal of(TokenState token) {
        Optional<InitialCluster> initial = token.initial();
        Optional<Long> clusterId =
                token.published().map(PublishedCluster::clusterId).or(() -> initial.map(InitialCluster::clusterId));
        if (token.isLost() || clusterId.isEmpty()) {
            return new Rehearsal.Astray(
                    token.isLost()
                            ? "the service does not know it"
                            : "it is not full, so new machines would bootstrap");
        }
        return new Rehearsal.Directed(
                clusterId.get(),
                Stream.concat(token.addresses().stream(), initial.stream().flatMap(first -> first.members().stream()))
                        .flatMap(member -> member.peerUrls().stream())
                        .distinct()
                        .toList());
    }
}

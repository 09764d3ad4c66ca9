package io.muster.discovery.registry;

import io.muster.keyspace.Action;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Node;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.SignedLines;
import io.muster.member.cluster.TokenCredential;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rules for the key at which a token's cluster publishes its members. The first publication names the public
/// key that must have signed all later ones. They only compute.
record PublicationRules(TokenContents contents) {
    Decision decide(TokenChange change) {
        if (!(change instanceof TokenChange.Write write) || write.dir() || write.ttl() != null) {
            return reject(ErrorCode.UNAUTHORIZED, "only the service's administrator can remove a cluster's addresses");
        }
        if (!contents.hasAllFounders()) {
            return reject(ErrorCode.INVALID_FIELD, "the token is not full, so it has no cluster yet");
        }
        Optional<PublishedCluster> parsed = PublishedCluster.parse(write.value());
        if (parsed.isEmpty()) {
            return reject(
                    ErrorCode.INVALID_FIELD,
                    "the value is not a cluster's signed list of members, of at most " + SignedLines.BYTES_MAX
                            + " bytes");
        }
        PublishedCluster next = parsed.get();
        Optional<PublishedCluster> before = contents.published();
        String key = before.orElse(next).key();
        if (!next.key().equals(key) || !TokenCredential.isSigned(write.value(), key)) {
            return reject(ErrorCode.UNAUTHORIZED, "the value is not signed with the credential of the token's cluster");
        }
        if (before.isEmpty() && !contents.publishedText().equals(PublishedCluster.RESET) && !isOfThisToken(next)) {
            return reject(ErrorCode.UNAUTHORIZED, "this cluster was not bootstrapped with the token");
        }
        long sequence = before.map(PublishedCluster::sequence).orElse(0L) + 1;
        if (next.sequence() != sequence || !holds(write)) {
            return reject(ErrorCode.COMPARE_FAILED, "another publication came first; the next is number " + sequence);
        }
        return new Decision.Publish(write.value());
    }

    private boolean holds(TokenChange.Write write) {
        if (contents.publication().isEmpty()) {
            return write.action() == Action.CREATE || write.action() == Action.SET;
        }
        return write.action() != Action.CREATE
                && write.isMetBy(contents.publication().get());
    }

    // The IDs depend on the spelling of the token's URL, so only the keys tell them.
    private boolean isOfThisToken(PublishedCluster cluster) {
        List<MemberInfo> initial = new ArrayList<>();
        try {
            for (Node node : contents.registrants().subList(0, (int) contents.members())) {
                if (!(Registration.parse(String.valueOf(node.value())) instanceof Registration.Named named)) {
                    return false;
                }
                long id = Long.parseUnsignedLong(node.key().name(), 16);
                initial.add(new MemberInfo(id, named.name(), named.peerUrls(), List.of()));
            }
            return cluster.descendsFrom(new InitialCluster(initial));
        } catch (Registration.Invalid | IllegalArgumentException e) {
            return false;
        }
    }

    private Decision reject(ErrorCode code, String reason) {
        return new Decision.Reject(new Failure(code, reason, contents.index()));
    }
}

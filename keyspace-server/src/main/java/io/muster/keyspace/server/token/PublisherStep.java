package io.muster.keyspace.server.token;

import io.muster.member.cluster.PublishedCluster;
import io.muster.member.token.Announcements;
import io.muster.member.token.TokenClaim;
import io.muster.member.token.TokenFailure;

/// What a member does next at its token.
sealed interface PublisherStep {
    /// The token is as it should be, as far as this member can tell.
    record Done() implements PublisherStep {}

    /// The token is wrong, and this member must not change it.
    record Report(TokenFailure failure) implements PublisherStep {}

    /// Replace the publication of a full token.
    record Publish(PublishedCluster cluster) implements PublisherStep {}

    /// Recreate the token, or fill it.
    record Claim(TokenClaim claim) implements PublisherStep {}

    /// Replace the announcements.
    record Announce(Announcements announcements) implements PublisherStep {}
}

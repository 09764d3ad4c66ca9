package io.muster.keyspace.server.token;

import io.muster.member.cluster.PublishedCluster;
import io.muster.member.token.Announcements;
import io.muster.member.token.TokenClaim;
import io.muster.member.token.TokenFailure;

/// What a member does next at its token.
sealed interface TokenStep {
    /// The token is as it should be, as far as this member can tell.
    record Done() implements TokenStep {}

    /// The token is wrong, and this member must not change it.
    record Report(TokenFailure failure) implements TokenStep {}

    /// Replace the publication of a full token.
    record Publish(PublishedCluster cluster) implements TokenStep {}

    /// Recreate the token, or fill it.
    record Claim(TokenClaim claim) implements TokenStep {}

    /// Replace the announcements.
    record Announce(Announcements announcements) implements TokenStep {}
}

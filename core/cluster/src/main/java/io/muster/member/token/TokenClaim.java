package io.muster.member.token;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.SignedLines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// A cluster's request for a token that is unknown or not full: its publication, and the registrations that fill the
/// token. The signed text is also stored as the publication.
///
/// @param registrations their number becomes the size
public record TokenClaim(PublishedCluster cluster, List<MemberInfo> registrations) {
    /// The largest size of a token at Muster's service.
    private static final int SIZE_MAX = 100;

    private static final String REGISTRATION = "registration";

    public TokenClaim {
        registrations = List.copyOf(registrations);
    }

    /// The claim that registers the current members.
    ///
    /// If they give the cluster's ID, they are the original registrations, and an initial member that has yet
    /// to start finds its own. Any other list would bootstrap another cluster, so its keys are IDs that no
    /// machine derives: every client then finds the token full without itself, even at a member's address.
    ///
    /// @param token what the IDs of initial members are derived from
    /// @param targetSize limits the size, because a machine that joins may take the size for the target
    public static TokenClaim of(PublishedCluster cluster, String token, int targetSize) {
        List<MemberInfo> derived = new ArrayList<>();
        List<MemberInfo> unmatched = new ArrayList<>();
        for (MemberInfo member : cluster.members()) {
            if (derived.size() < Math.clamp(targetSize, 1, SIZE_MAX)
                    && derived.stream().allMatch(other -> Collections.disjoint(other.peerUrls(), member.peerUrls()))) {
                String name = nameOf(member, derived);
                MemberInfo initial = InitialCluster.member(name, member.peerUrls(), token);
                derived.add(initial);
                unmatched.add(new MemberInfo(~initial.id(), name, initial.peerUrls(), List.of()));
            }
        }
        boolean original = new InitialCluster(derived).clusterId() == cluster.clusterId();
        return new TokenClaim(cluster, original ? derived : unmatched);
    }

    // A member has no name until it has started, and the cluster accepts names that a registration cannot have.
    private static String nameOf(MemberInfo member, List<MemberInfo> others) {
        return member.name().matches("[\\w.-]{1,255}")
                        && others.stream().noneMatch(other -> other.name().equals(member.name()))
                ? member.name()
                : "member-" + member.hexId();
    }

    /// Reads the text without checking its signature; empty when it is malformed.
    public static Optional<TokenClaim> parse(String text) {
        return PublishedCluster.parse(text)
                .flatMap(cluster -> SignedLines.parse(text, lines -> read(cluster, lines.members(REGISTRATION))));
    }

    private static TokenClaim read(PublishedCluster cluster, List<MemberInfo> registrations) {
        registrations.forEach(member -> InitialCluster.member(member.name(), member.peerUrls(), ""));
        int names = InitialCluster.parse(new InitialCluster(registrations).format(), "")
                .members()
                .size();
        long ids = registrations.stream()
                .map(MemberInfo::id)
                .filter(id -> id != 0)
                .distinct()
                .count();
        if (names != registrations.size() || ids != names || names > SIZE_MAX) {
            throw new IllegalArgumentException("too many registrations, or two with one name or ID");
        }
        return new TokenClaim(cluster, registrations);
    }

    /// The text without a signature.
    public SignedLines lines() {
        return cluster.lines().with(REGISTRATION, registrations);
    }
}

package io.muster.keyspace.server.token;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.MemberIds;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.token.Announcements;
import io.muster.member.token.TokenClaim;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenFailure.Kind;
import io.muster.member.token.TokenHold;
import io.muster.member.token.TokenState;
import java.util.List;
import java.util.Optional;

/// A member's decision about its token. It only computes.
///
/// - **A token that someone else holds is never changed:** one with a publication of another key, or one that is full
///   of the initial members of another cluster, which may run.
/// - **After a restore without a command, the token passes to the successor,** whatever still runs at the old
///   addresses. A member of the superseded cluster never writes there again.
/// - **Any other token is claimed, unless it is full.** No cluster can have formed on it, and one could at any time.
/// - **Without a leader, a member replaces no publication,** because its list may be older. It may write a missing
///   one, and recreate a lost token: a full token only keeps machines from bootstrapping, addresses are only hints,
///   and the next leader corrects them. It claims a token that waits for members only if a member's ID is derived
///   from it, because the operator may have made it for a new cluster in place of one that has lost its quorum.
///   It also claims one with a chosen ID, as [TokenHold] requires.
///
/// @param token the text that the IDs of initial members are derived from
record TokenPlan(OwnCluster own, TokenState state, String token) {
    PublisherStep next() {
        Optional<TokenFailure> holder = otherHolder();
        if (holder.isPresent()) {
            return new PublisherStep.Report(holder.get());
        }
        Optional<PublishedCluster> published = state.published();
        long sequence = published.map(PublishedCluster::sequence).orElse(0L);
        if (!state.isFull()) {
            return mayClaim()
                    ? new PublisherStep.Claim(TokenClaim.of(own.publication(sequence + 1), token, own.targetSize()))
                    : new PublisherStep.Report(new TokenFailure(
                            Kind.UNKNOWN,
                            (state.isLost() ? "the service does not know it" : "it is not full")
                                    + ", and this member has no leader"));
        }
        if (!own.canSign()) {
            return new PublisherStep.Done();
        }
        if (published.isEmpty() || (own.hasLeader() && !published.get().equals(own.publication(sequence)))) {
            return new PublisherStep.Publish(own.publication(sequence + 1));
        }
        Announcements before = state.announced().orElseGet(() -> new Announcements(own.clusterId(), 0, List.of()));
        List<MemberInfo> entries = entries(before, published.get());
        return entries.equals(before.members())
                ? new PublisherStep.Done()
                : new PublisherStep.Announce(new Announcements(own.clusterId(), before.sequence() + 1, entries));
    }

    /// The peer URLs at which the other members may be.
    List<String> hints() {
        if (otherHolder().isPresent()) {
            return List.of();
        }
        // An etcd stores any text. Without TLS, whoever responds at a hint can pass for a member that is down.
        boolean forged = own.canSign()
                && !TokenCredential.isSigned(
                        state.publication().text(), own.credential().key());
        List<MemberInfo> trusted = forged
                ? state.announced().map(found -> found.members().reversed()).orElse(List.of())
                : state.addresses();
        return trusted.stream()
                .flatMap(member -> member.peerUrls().stream())
                .distinct()
                .toList();
    }

    private Optional<TokenFailure> otherHolder() {
        if (own.history() != 0 && state.bars(own.history())) {
            return forbidden("a restore has superseded this cluster, and the token leads to its successor");
        }
        if (isSuccessor()) {
            return Optional.empty();
        }
        if (state.published().isPresent()) {
            PublishedCluster published = state.published().get();
            boolean sameId = published.clusterId() == own.clusterId();
            if (own.canSign() && !published.key().equals(own.credential().key())) {
                return sameId
                        ? forbidden("a cluster with the same ID and another key pair has published there")
                        : bootstrapped(published.clusterId());
            }
            return sameId || own.hasLeader() ? Optional.empty() : bootstrapped(published.clusterId());
        }
        if (!state.isFull() || state.publication().text().equals(PublishedCluster.RESET)) {
            return Optional.empty();
        }
        Optional<InitialCluster> initial = state.initial();
        if (initial.isEmpty()) {
            return forbidden("it is full, and has a malformed registration");
        }
        return own.publication(1).descendsFrom(initial.get())
                ? Optional.empty()
                : bootstrapped(initial.get().clusterId());
    }

    private boolean isSuccessor() {
        return state.passesTo(own.history(), own.credential().key());
    }

    private boolean mayClaim() {
        return own.canSign()
                && (own.hasLeader()
                        || state.isLost()
                        || mayBeRepeated()
                        || own.members().stream()
                                .anyMatch(member -> member.id()
                                        == MemberIds.member(
                                                member.peerUrls().stream()
                                                        .sorted()
                                                        .toList(),
                                                token)));
    }

    // A tool may have created it again, after the service had lost it.
    private boolean mayBeRepeated() {
        return TokenHold.isMarked(state);
    }

    // Each member removes its own entries once the publication has its address, and those of removed members.
    private List<MemberInfo> entries(Announcements before, PublishedCluster published) {
        boolean listed = own.isIn(published.members());
        if (own.sought() && !own.self().peerUrls().isEmpty() && !listed && !own.isIn(before.members())) {
            return before.with(own.self());
        }
        if (!own.hasLeader() || !listed) {
            return before.members();
        }
        return before.members().stream()
                .filter(entry -> entry.id() != own.self().id()
                        && own.members().stream().anyMatch(member -> member.id() == entry.id()))
                .toList();
    }

    /// The peer URLs to probe before a step, because it would displace whatever runs there.
    List<String> rivals(PublisherStep step) {
        List<MemberInfo> rivals =
                switch (step) {
                    case PublisherStep.Done _, PublisherStep.Report _ -> List.of();
                    // A restored cluster or a forced start has the credential, even while the original runs.
                    case PublisherStep.Publish _, PublisherStep.Claim _ ->
                        state.published()
                                .filter(_ -> !isSuccessor())
                                .filter(other -> other.clusterId() != own.clusterId() || !own.isIn(other.members()))
                                .map(PublishedCluster::members)
                                .orElse(List.of());
                    case PublisherStep.Announce(Announcements next) ->
                        state.announced().stream()
                                .flatMap(before -> before.members().stream())
                                .filter(entry -> entry.id() == own.self().id() && own.isIn(next.members()))
                                .toList();
                };
        return rivals.stream()
                .flatMap(member -> member.peerUrls().stream())
                .filter(url -> step instanceof PublisherStep.Announce
                        || own.members().stream()
                                .noneMatch(member -> member.peerUrls().contains(url)))
                .distinct()
                .toList();
    }

    /// Why a step must not be taken, given the results for its [#rivals].
    Optional<TokenFailure> objection(PublisherStep step, List<PeerProbe> probes) {
        return probes.stream()
                .flatMap(probe -> (step instanceof PublisherStep.Announce
                                ? requireNoOriginal(probe)
                                : requireStopped(probe))
                        .stream())
                .findFirst();
    }

    private Optional<TokenFailure> requireNoOriginal(PeerProbe probe) {
        return probe.expecting(own.clusterId(), own.self().id()) instanceof PeerProbe.Responding
                ? forbidden("another process with this member's ID has announced " + probe.url() + ", and runs")
                : Optional.empty();
    }

    // A TLS refusal or a hanging process may be the other cluster. With this cluster's ID, it is more likely a
    // stranger at a former address, which must not block the publication for good.
    private Optional<TokenFailure> requireStopped(PeerProbe probe) {
        long other = state.published().orElseThrow().clusterId();
        String leads = "it leads to cluster " + Long.toHexString(other);
        if (probe instanceof PeerProbe.Responding(String url, RunningCluster found)) {
            boolean runs = found.clusterId() == other
                    && found.leaderId() != 0
                    && (other != own.clusterId() || !own.isIn(found.members()));
            return runs ? forbidden(leads + ", which runs at " + url) : Optional.empty();
        }
        return other != own.clusterId() && probe.mayRun()
                ? forbidden(leads + ", which may run (" + probe.describe() + ")")
                : Optional.empty();
    }

    private static Optional<TokenFailure> bootstrapped(long other) {
        return forbidden("it has bootstrapped cluster " + Long.toHexString(other) + ", not this one");
    }

    private static Optional<TokenFailure> forbidden(String reason) {
        return Optional.of(new TokenFailure(Kind.FORBIDDEN, reason));
    }
}

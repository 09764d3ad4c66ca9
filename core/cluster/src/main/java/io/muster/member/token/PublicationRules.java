package io.muster.member.token;

import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.SignedLines;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.token.TokenFailure.Kind;
import java.util.List;
import java.util.Optional;

/// The rules for a cluster's writes at its token. Muster's service enforces them, and members apply them before they
/// write, because an etcd accepts anything. They only compute, and return the reason to reject a text.
///
/// The first publication names the public key that must have signed all later texts.
public record PublicationRules(TokenState state) {
    /// For a write of [TokenKey#CLUSTER].
    public Optional<TokenFailure> publish(String text) {
        if (!state.isFull()) {
            return reject(Kind.UNSUPPORTED, "the token is not full, so it has no cluster yet");
        }
        Optional<PublishedCluster> next = PublishedCluster.parse(text);
        if (next.isEmpty()) {
            return malformed("list of members");
        }
        return signature(next.get(), text).or(() -> origin(next.get())).or(() -> order(next.get()));
    }

    /// For a write of [TokenKey#MOVED].
    public Optional<TokenFailure> announce(String text) {
        Optional<Announcements> next = Announcements.parse(text);
        if (next.isEmpty()) {
            return malformed("list of up to " + Announcements.ENTRIES_MAX + " moved members");
        }
        if (state.published().filter(cluster -> next.get().isOf(cluster, text)).isEmpty()) {
            return unsigned();
        }
        return order(
                next.get().sequence(),
                state.announced().map(Announcements::sequence).orElse(0L));
    }

    /// For a write of [TokenKey#HEARTBEAT]. The token's cluster writes the first one. It names the keys
    /// of the cluster secret, with which a new machine signs its claim.
    public Optional<TokenFailure> heartbeat(String text) {
        SignedHeartbeat next = SignedHeartbeat.parse(text).orElse(null);
        if (next == null) {
            return malformed("heartbeat");
        } else if (!next.replaces(state.heartbeat().text())) {
            return reject(Kind.OVERTAKEN, "another heartbeat came first");
        } else if (state.bars(next.heartbeat().history())) {
            return superseded();
        } else if (next.continues(state.heartbeat().text())) {
            return Optional.empty();
        } else if (!state.isFull() || state.published().isEmpty()) {
            return reject(Kind.FORBIDDEN, "no cluster has published at the token yet");
        }
        return next.isSignedByAny(List.of(state.published().get().key())) ? Optional.empty() : unsigned();
    }

    /// For a [TokenClaim]. A full token is never claimed: its initial members may run.
    public Optional<TokenFailure> claim(String text) {
        Optional<TokenClaim> claim = TokenClaim.parse(text);
        if (claim.isEmpty()) {
            return malformed("list of members and registrations");
        }
        PublishedCluster next = claim.get().cluster();
        return signature(next, text)
                .or(() -> state.isFull() ? reject(Kind.OVERTAKEN, "the token is full") : Optional.empty())
                .or(this::foreignKeys)
                .or(() -> order(next));
    }

    // A claim deletes the registrations. A mistyped URL may name a directory with other data.
    private Optional<TokenFailure> foreignKeys() {
        if (!state.isLost() && state.members() == 0) {
            return reject(Kind.FORBIDDEN, "the token's size is not a number");
        }
        return state.registrations().stream()
                .filter(found -> !found.key().name().matches("[0-9a-f]{1,16}")
                        || !found.text().contains("="))
                .findFirst()
                .flatMap(found -> reject(
                        Kind.FORBIDDEN,
                        "the token's key '" + found.key().name() + "' is not a registration of etcd 2 or later"));
    }

    private Optional<TokenFailure> signature(PublishedCluster next, String text) {
        long history = PublishedCluster.historyIn(text);
        if (state.bars(history)) {
            return superseded();
        }
        String key = state.passesTo(history, next.key())
                ? next.key()
                : state.published().orElse(next).key();
        return next.key().equals(key) && TokenCredential.isSigned(text, key) ? Optional.empty() : unsigned();
    }

    private Optional<TokenFailure> origin(PublishedCluster next) {
        if (state.published().isPresent()
                || state.publication().text().equals(PublishedCluster.RESET)
                || state.initial().filter(next::descendsFrom).isPresent()) {
            return Optional.empty();
        }
        return reject(Kind.FORBIDDEN, "this cluster was not bootstrapped with the token");
    }

    private Optional<TokenFailure> order(PublishedCluster next) {
        return order(
                next.sequence(),
                state.published().map(PublishedCluster::sequence).orElse(0L));
    }

    private static Optional<TokenFailure> order(long next, long before) {
        return next == before + 1
                ? Optional.empty()
                : reject(Kind.OVERTAKEN, "another publication came first; the next is number " + (before + 1));
    }

    private static Optional<TokenFailure> superseded() {
        return reject(Kind.FORBIDDEN, "a restore has superseded this cluster");
    }

    private static Optional<TokenFailure> unsigned() {
        return reject(Kind.FORBIDDEN, "the value is not signed with the credential of the token's cluster");
    }

    private static Optional<TokenFailure> malformed(String what) {
        return reject(
                Kind.UNSUPPORTED,
                "the value is not a cluster's signed " + what + ", of at most " + SignedLines.BYTES_MAX + " bytes");
    }

    private static Optional<TokenFailure> reject(Kind kind, String reason) {
        return Optional.of(new TokenFailure(kind, reason));
    }
}

package io.muster.member.token;

import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The keys of a discovery token.
///
/// @param registrations in the order of their creation
public record TokenState(
        TokenValue size,
        List<TokenValue> registrations,
        TokenValue publication,
        TokenValue moved,
        TokenValue heartbeat) {
    /// The value of the size while a cluster rebuilds the token. No discovery client registers then.
    public static final String CLOSED = "closed";

    public TokenState {
        registrations = List.copyOf(registrations);
    }

    /// The token with these keys, which have the registrations in the order of their creation
    public static TokenState of(List<TokenValue> values) {
        return new TokenState(
                find(values, TokenKey.SIZE),
                values.stream().filter(value -> value.key().isRegistration()).toList(),
                find(values, TokenKey.CLUSTER),
                find(values, TokenKey.MOVED),
                find(values, TokenKey.HEARTBEAT));
    }

    private static TokenValue find(List<TokenValue> values, TokenKey key) {
        return values.stream()
                .filter(value -> value.key().equals(key))
                .findFirst()
                .orElseGet(() -> TokenValue.absent(key));
    }

    /// The number of initial members; 0 when the size is missing or no number.
    public int members() {
        return size.text().matches("\\+?0*[1-9][0-9]{0,8}") ? Integer.parseInt(size.text()) : 0;
    }

    /// Whether the next registration comes too late for an initial member.
    public boolean isFull() {
        return members() > 0 && registrations.size() >= members();
    }

    /// Whether the token accepts no registrations until a cluster rebuilds it.
    public boolean isLost() {
        return !size.exists() || size.text().equals(CLOSED);
    }

    /// The initial members with the IDs under which they have registered. Empty unless the token is full and they are
    /// all well-formed.
    public Optional<InitialCluster> initial() {
        if (!isFull()) {
            return Optional.empty();
        }
        List<MemberInfo> initial = new ArrayList<>();
        try {
            for (TokenValue registration : registrations.subList(0, members())) {
                MemberInfo named =
                        InitialCluster.parse(registration.text(), "").members().getFirst();
                long id = Long.parseUnsignedLong(registration.key().name(), 16);
                initial.add(new MemberInfo(id, named.name(), named.peerUrls(), List.of()));
            }
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.of(new InitialCluster(initial));
    }

    public Optional<PublishedCluster> published() {
        return PublishedCluster.parse(publication.text());
    }

    /// The announcements of the cluster that has published, if it has signed them.
    public Optional<Announcements> announced() {
        return published().flatMap(cluster -> Announcements.parse(moved.text())
                .filter(found -> found.isOf(cluster, moved.text())));
    }

    /// Whether the heartbeat bars a history from publishing. After a succession, it also bars 0 (unknown).
    public boolean bars(long history) {
        return SignedHeartbeat.parse(heartbeat.text())
                .map(found -> found.heartbeat().superseded())
                .filter(superseded -> history == 0 ? !superseded.isEmpty() : superseded.contains(history))
                .isPresent();
    }

    /// Whether the publication is a superseded cluster's, and its successor has this history and key. The key
    /// differs if the backup did not have the credential yet.
    public boolean passesTo(long history, String key) {
        return bars(PublishedCluster.historyIn(publication.text()))
                && SignedHeartbeat.parse(heartbeat.text())
                        .filter(found -> found.heartbeat().history() == history && found.isSignedByAny(List.of(key)))
                        .isPresent();
    }

    /// Every address at which the token's cluster may have a member, the latest first. An ID can occur repeatedly.
    public List<MemberInfo> addresses() {
        return Stream.concat(
                        announced().stream().flatMap(found -> found.members().reversed().stream()),
                        published().stream().flatMap(found -> found.members().stream()))
                .toList();
    }
}

package io.muster.discovery.registry;

import io.muster.discovery.registry.TokenRecord.Claim;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.member.cluster.PublishedCluster;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The nodes below a token and its record, read one after the other.
///
/// @param isThere whether nodes find the token
/// @param size the size node, even if its value is no number; empty when there is none
/// @param state the state node of etcd 0.4; empty when there is none
/// @param registrants the registrations in their order
/// @param publication the node with the running cluster's members; only read for a full token
/// @param index the store's index at this read
record TokenContents(
        Token token,
        boolean isThere,
        Optional<Node> size,
        Optional<Node> state,
        List<Node> registrants,
        Optional<Node> publication,
        Optional<TokenRecordStore.Versioned> stored,
        long index) {
    TokenContents {
        registrants = List.copyOf(registrants);
    }

    static TokenContents read(Token token, BlockingKeyspace keyspace) throws RegistryUnavailable {
        Optional<TokenRecordStore.Versioned> stored = new TokenRecordStore(keyspace).find(token);
        Optional<Node> size = keyspace.find(token.sizeKey()).map(Event::node);
        Optional<Node> state = keyspace.find(token.directory().child("_state")).map(Event::node);
        // The listing comes last, so that a claim that is registered meanwhile is not missed.
        Optional<Event> listing = keyspace.find(token.directory());
        List<Node> registrants = listing.map(event -> event.node().nodes()).orElse(List.of()).stream()
                .sorted(Comparator.comparingLong(Node::createdIndex))
                .toList();
        Optional<Node> publication =
                isFull(size, registrants) ? keyspace.find(token.clusterKey()).map(Event::node) : Optional.empty();
        return new TokenContents(
                token,
                listing.isPresent(),
                size,
                state,
                registrants,
                publication,
                stored,
                listing.map(Event::index).orElseGet(() -> keyspace.keyspace().index()));
    }

    /// The size as a number; 0 when it is missing or invalid.
    long members() {
        return number(size);
    }

    private static long number(Optional<Node> size) {
        try {
            return size.map(node -> Long.parseLong(String.valueOf(node.value())))
                    .orElse(0L);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /// The registered values, by id.
    Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        registrants.forEach(node -> values.put(node.key().name(), String.valueOf(node.value())));
        return values;
    }

    /// Whether the next registration comes too late for a founder.
    boolean hasAllFounders() {
        return isFull(size, registrants);
    }

    private static boolean isFull(Optional<Node> size, List<Node> registrants) {
        return number(size) > 0 && registrants.size() >= number(size);
    }

    /// The text of the publication; empty without one.
    String publishedText() {
        return publication.map(Node::value).orElse("");
    }

    /// The members that the running cluster has published.
    Optional<PublishedCluster> published() {
        return PublishedCluster.parse(publishedText());
    }

    /// Nodes of etcd 0.4 know no size. The first of them leaves a state, and serves.
    boolean isComplete() {
        return state.isPresent() || hasAllFounders();
    }

    /// The time at which the last founder registered; empty while founders are missing, or when the time is
    /// unknown.
    Optional<Instant> completed() {
        return isComplete()
                ? tokenRecord().flatMap(known -> registrants.stream()
                        .limit(Math.max(members(), 1))
                        .map(node -> known.claims().get(node.key().name()))
                        .filter(Objects::nonNull)
                        .map(Claim::at)
                        .max(Comparator.naturalOrder()))
                : Optional.empty();
    }

    /// The time at which the token will expire; empty for never, or when it has expired.
    Optional<Instant> end(Lifetimes lifetimes) {
        Optional<TokenRecord> inService = tokenRecord().filter(known -> !known.isExpired());
        return isComplete()
                ? inService
                        .map(known -> completed().orElse(known.created()))
                        .flatMap(at -> lifetimes.complete().map(at::plus))
                : inService
                        .map(TokenRecord::created)
                        .flatMap(at -> lifetimes.incomplete().map(at::plus));
    }

    /// Whether nodes may no longer find the token.
    boolean isOver(Registry.Settings settings) {
        Instant now = settings.clock().instant();
        return tokenRecord().filter(TokenRecord::isExpired).isPresent()
                || end(settings.lifetimes()).filter(end -> !end.isAfter(now)).isPresent();
    }

    Optional<Node> registrant(Key key) {
        return registrants.stream().filter(node -> node.key().equals(key)).findFirst();
    }

    Optional<TokenRecord> tokenRecord() {
        return stored.map(TokenRecordStore.Versioned::tokenRecord);
    }
}

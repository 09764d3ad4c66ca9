package io.muster.keyspace.server.bootstrap;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The members that have registered under a token, in the order of their registration.
///
/// @param directory the token's key
/// @param size the number of founders of the cluster
/// @param registrations all registrations, by createdIndex
/// @param index the index up to which the list is complete
record RegisteredPeers(Key directory, int size, List<Node> registrations, long index) {
    RegisteredPeers {
        registrations = registrations.stream()
                .sorted(Comparator.comparingLong(Node::createdIndex))
                .toList();
    }

    static RegisteredPeers of(Node directory, int size, long index) {
        List<Node> visible = directory.nodes().stream()
                .filter(node -> !node.key().isHidden())
                .toList();
        return new RegisteredPeers(directory.key(), size, visible, index);
    }

    /// The founders; fewer than `size` while the list is incomplete.
    List<Node> founders() {
        return registrations.subList(0, Math.min(size, registrations.size()));
    }

    boolean isComplete() {
        return registrations.size() >= size;
    }

    boolean hasFounder(String id) {
        return founders().stream().anyMatch(node -> node.key().name().equals(id));
    }

    /// The first of these IDs to have registered.
    Optional<String> first(Set<String> ids) {
        return registrations.stream()
                .map(node -> node.key().name())
                .filter(ids::contains)
                .findFirst();
    }

    boolean has(String id) {
        return registrations.stream().anyMatch(node -> node.key().name().equals(id));
    }

    /// Whether an event is a new registration that can be added to this list.
    boolean canTake(Event event) {
        Key key = event.node().key();
        return event.created() && key.parent().equals(directory) && !key.isHidden() && !has(key.name());
    }

    RegisteredPeers with(Node newcomer) {
        return new RegisteredPeers(
                directory,
                size,
                Stream.concat(registrations.stream(), Stream.of(newcomer)).toList(),
                newcomer.modifiedIndex());
    }

    /// The founders' registrations as the text form of an `InitialCluster`.
    String text() {
        return String.join(
                ",",
                founders().stream()
                        .map(node -> Objects.requireNonNullElse(node.value(), ""))
                        .toList());
    }
}

package io.muster.keyspace.server.bootstrap;

import io.muster.member.cluster.InitialCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members that have registered under a token.
///
/// @param size the number of initial members
/// @param registrations in the order of their creation
/// @param index the index up to which the list is complete
public record RegisteredPeers(int size, List<Entry> registrations, long index) {

    /// One registration.
    ///
    /// @param id the name of its key
    /// @param value `name=peer-url`, unless it is malformed
    public record Entry(String id, String value) {}

    public RegisteredPeers {
        registrations = List.copyOf(registrations);
    }

    /// The initial members; fewer than `size` while the list is incomplete.
    public List<Entry> initial() {
        return registrations.subList(0, Math.min(size, registrations.size()));
    }

    public boolean isComplete() {
        return registrations.size() >= size;
    }

    public boolean isInitial(String id) {
        return initial().stream().anyMatch(entry -> entry.id().equals(id));
    }

    /// The first of these IDs to have registered.
    public Optional<String> first(Set<String> ids) {
        return registrations.stream().map(Entry::id).filter(ids::contains).findFirst();
    }

    public boolean has(String id) {
        return registrations.stream().anyMatch(entry -> entry.id().equals(id));
    }

    /// The initial members as the text form of an [InitialCluster].
    public String text() {
        return initial().stream().map(Entry::value).collect(Collectors.joining(","));
    }

    /// The peer URLs of the well-formed registrations.
    public List<String> peerUrls() {
        return initial().stream().flatMap(RegisteredPeers::peerUrls).toList();
    }

    private static Stream<String> peerUrls(Entry entry) {
        try {
            return InitialCluster.parse(entry.value(), "").members().stream()
                    .flatMap(member -> member.peerUrls().stream());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    RegisteredPeers with(List<Entry> newcomers, long newIndex) {
        return new RegisteredPeers(
                size, Stream.concat(registrations.stream(), newcomers.stream()).toList(), newIndex);
    }
}

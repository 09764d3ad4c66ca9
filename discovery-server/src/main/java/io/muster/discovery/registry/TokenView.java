package io.muster.discovery.registry;

import io.muster.member.cluster.PublishedCluster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The view of a token for people. Only the token's name gives access, unless `secret` is set. Immutable.
///
/// @param token the name by which it is read
/// @param secret whether nodes register by another name, which the view does not contain
/// @param size the number of members that the cluster is to have
/// @param members the first `size` registrants in their order; they found the cluster
/// @param surplus the later registrants
/// @param cluster the members that the running cluster has published
/// @param created the time of creation, or of the first request
/// @param end the planned time of expiry; empty for never, or after expiry
/// @param opens the time until which a token with a chosen ID refuses registrations; empty if it does not
public record TokenView(
        Token token,
        boolean secret,
        State state,
        long size,
        List<Member> members,
        List<Member> surplus,
        Optional<PublishedCluster> cluster,
        Optional<Instant> created,
        Optional<Instant> end,
        Optional<Instant> opens) {
    public TokenView {
        members = List.copyOf(members);
        surplus = List.copyOf(surplus);
    }

    /// An estimate of the memory of this view's registrations and reports.
    public long bytes() {
        return Stream.concat(members.stream(), surplus.stream())
                        .mapToLong(MemoryEstimate::ofView)
                        .sum()
                + cluster.stream()
                        .flatMap(published -> published.members().stream())
                        .mapToLong(MemoryEstimate::ofView)
                        .sum();
    }

    /// The progress of the bootstrap.
    public sealed interface State {
        /// The state's name in JSON and on pages.
        default String word() {
            return switch (this) {
                case Waiting _ -> "waiting";
                case Complete _ -> "complete";
                case Expired _ -> "expired";
            };
        }
    }

    /// Some members are missing.
    ///
    /// @param more the number of missing members
    public record Waiting(long more) implements State {}

    /// All members have registered.
    ///
    /// @param at the time of the last registration; empty when unknown
    public record Complete(Optional<Instant> at) implements State {}

    /// Nodes no longer find the token. The view shows its last state.
    public record Expired(Instant at) implements State {}

    /// A node that registered.
    ///
    /// @param id the registration's key: the member's id, or the name of a node of etcd 0.4
    /// @param name the node's name; empty when the value has none
    /// @param peerUrls empty when the value has none
    /// @param value the registered value
    /// @param registered the time of registration; empty when unknown
    /// @param lapses the time at which the registration expires without renewal
    /// @param report the node's boot report; see [BootReportStore]
    public record Member(
            String id,
            String name,
            List<String> peerUrls,
            String value,
            Optional<Instant> registered,
            Optional<Instant> lapses,
            Optional<BootReport> report) {
        public Member {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// A node's report about its boot.
    ///
    /// @param received the time of arrival
    /// @param text the report as sent
    public record BootReport(Instant received, String text) {}
}

package io.muster.keyspace.membership;

import java.util.List;

/// The addition of a server that has started with `--join`.
///
/// @param member with its peer URLs; it publishes its name and client URLs itself
/// @param replaces the member whose place it takes; 0 for none
/// @param previous the newcomer of the plan that the proposer has seen, so that only one of two admissions succeeds
/// @param heldBack whether that newcomer still had its predecessor, and therefore certainly no vote
/// @param abandons whether to remove that newcomer, because it has not completed its join
/// @param grows whether it may raise the target size
/// @param initialSize the target size, unless the plan has one
public record Admission(
        MemberInfo member,
        long replaces,
        long previous,
        boolean heldBack,
        boolean abandons,
        boolean grows,
        int initialSize) {
    /// The members that must go first. Two members cannot have one peer URL.
    List<Long> displaced(ClusterMembers members) {
        return members.present().values().stream()
                .filter(other -> (abandons && other.id() == previous)
                        || (other.id() == replaces && other.peerUrls().stream().anyMatch(member.peerUrls()::contains)))
                .map(MemberInfo::id)
                .toList();
    }
}

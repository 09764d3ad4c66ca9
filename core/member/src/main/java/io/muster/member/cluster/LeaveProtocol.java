package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import java.util.List;
import java.util.Set;

/// The messages of `node-agent leave`, encoded like those of [JoinProtocol]. Status 409 means that the request was
/// refused and has removed nothing, and 503 that it may be repeated.
public final class LeaveProtocol {
    /// Takes a [RosterQuery], and returns a [Roster] that a quorum has confirmed.
    public static final String ROSTER = "/muster/roster";

    /// Takes a [LeaveOrder], and returns the [Roster] of the member that responds. It may be repeated.
    public static final String LEAVE = "/muster/leave";

    private LeaveProtocol() {}

    /// The request for the members.
    ///
    /// @param clusterId the cluster that must respond; 0 for any
    public record RosterQuery(long clusterId) {}

    /// The request to remove a member and lower the target size.
    ///
    /// @param machine the ID of the sender's machine if the member is its own; empty for a member that must be down
    /// @param dryRun whether only to check that the member may leave
    public record LeaveOrder(long clusterId, long id, String machine, boolean dryRun) {}

    /// The members of a cluster.
    ///
    /// @param voters those of the Raft group, which follows `members` after a moment
    public record Roster(long clusterId, List<MemberInfo> members, Set<Long> voters, int targetSize) {
        public boolean includes(long id) {
            return voters.contains(id) || members.stream().anyMatch(member -> member.id() == id);
        }

        /// The sizes, for a message.
        public String describe() {
            return "voters: " + voters.size() + ", target size: " + targetSize;
        }
    }
}

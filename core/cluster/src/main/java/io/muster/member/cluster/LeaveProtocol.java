package io.muster.member.cluster;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.MemberInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The messages of `node-agent leave` and `retire`, encoded like those of [JoinProtocol]. Status 409 means that the
/// request was refused and has removed nothing, and 503 that it may be repeated.
public final class LeaveProtocol {
    /// Takes a [RosterQuery], and returns a [Roster] that a quorum has confirmed.
    public static final String ROSTER = "/muster/roster";

    /// Takes a [LeaveOrder], and returns the [Roster] of the member that responds. It may be repeated.
    public static final String LEAVE = "/muster/leave";

    /// Like [#LEAVE], but keeps the target size. Only the leader decides; see [RetireVerdict].
    public static final String RETIRE = "/muster/retire";

    /// The status of a [RetireVerdict.Deferred].
    public static final int DEFERRED = JoinProtocol.NO_PLACE;

    /// How long a dry run of [#RETIRE] keeps other members from retiring.
    public static final Duration TURN = Duration.ofSeconds(10);

    /// What is wrong with a member that lacks [#RETIRE].
    public static final String CANNOT_RETIRE = "does not support cluster version " + Feature.RETIREMENT.version()
            + "; upgrade all members, or run node-agent leave here and then node-agent join on the successor";

    private LeaveProtocol() {}

    /// The request for the members.
    ///
    /// @param clusterId the cluster that must respond; 0 for any
    public record RosterQuery(long clusterId) {}

    /// The request to remove a member.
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

package io.muster.keyspace.membership;

import java.util.List;

/// A change of the cluster's members.
public sealed interface MemberChange {
    /// Adds a member that is about to be started.
    ///
    /// @param member with its peer URLs; it publishes its name and client URLs itself
    record Add(MemberInfo member) implements MemberChange {}

    /// Adds a member that does not vote until it is promoted.
    ///
    /// @param limit the proposer's `--max-learners`, so that all members decide equally
    record AddLearner(MemberInfo member, int limit) implements MemberChange {}

    /// Makes a voter of a learner that has been started.
    record Promote(long id) implements MemberChange {}

    /// Changes the peer URLs of a member.
    record Move(long id, List<String> peerUrls) implements MemberChange {
        public Move {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// Removes a member permanently. Its id is never used again.
    record Remove(long id) implements MemberChange {}

    /// Removes a voter, unless most of the remaining ones were inactive when the proposer checked. The log decides, so
    /// that removals which are safe one by one cannot end the quorum together.
    ///
    /// @param active the voters that counted toward a quorum
    /// @param inactive the other voters
    record RemoveVoter(long id, List<Long> active, List<Long> inactive) implements MemberChange {
        public RemoveVoter {
            active = List.copyOf(active);
            inactive = List.copyOf(inactive);
        }
    }

    /// Removes all members but one permanently, after the others were lost (`--force-new-cluster`).
    record KeepOnly(long id) implements MemberChange {}
}

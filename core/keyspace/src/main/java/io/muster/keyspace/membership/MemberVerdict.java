package io.muster.keyspace.membership;

/// The decision on a change of the members.
public enum MemberVerdict {
    DONE,
    /// Another member has one of the peer URLs.
    PEER_URL_TAKEN,
    /// Another member has this id.
    ID_TAKEN,
    /// There never was a member with this id.
    UNKNOWN,
    /// The member has been removed.
    REMOVED,
    /// Only learners would be left or, in a checked change, fewer voters than a quorum would have started.
    TOO_FEW_STARTED,
    /// Fewer voters than a quorum would be active.
    UNHEALTHY,
    /// No voter would be left.
    LAST_VOTER,
    /// The cluster has as many learners as it may have.
    TOO_MANY_LEARNERS,
    /// The member to promote is not a learner.
    NOT_A_LEARNER,
    /// The learner has not been started, or is not in sync with the leader.
    LEARNER_NOT_READY
}

package io.muster.consensus;

/// A member's part in its Raft group.
public enum MemberRole {
    LEADER,
    FOLLOWER,
    CANDIDATE
}

package io.muster.consensus;

/// A member's view of its Raft group at one moment.
///
/// @param term the Raft term, the `X-Raft-Term` of a response
/// @param index the Raft index that this member applied last, the `X-Raft-Index` of a response; never the
///     store's index
/// @param leaderId the leader's id as far as this member knows; 0 when it knows no leader
public record RaftStatus(MemberRole role, long term, long index, long leaderId) {}

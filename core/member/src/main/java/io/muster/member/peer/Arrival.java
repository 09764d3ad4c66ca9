package io.muster.member.peer;

/// Where in the log a member's last move was committed. A member that does not know of the move has committed less, so
/// the arrival tells a member that has moved from an older copy of its disk.
///
/// @param index a Raft index at which the log listed the new URLs; 0 if the member has never moved
/// @param term the term in which the move was committed; 0 if that is unknown
/// @param termIndex an entry of that term, as early as the member knew one
record Arrival(long index, long term, long termIndex) {
    static final Arrival NONE = new Arrival(0, 0, 0);

    /// Whether a log without the move has committed entries that the mover's log cannot have.
    ///
    /// @param applied the last entry that is applied from that log
    /// @param currentTerm the term of the member with that log
    boolean contradicts(long applied, long currentTerm) {
        return index != 0 && (applied >= index || (currentTerm < term && applied >= termIndex));
    }
}

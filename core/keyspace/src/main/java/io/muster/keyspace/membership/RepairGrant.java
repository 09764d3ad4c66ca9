package io.muster.keyspace.membership;

/// A member's permission to replace its damaged data. A cluster has at most one.
///
/// @param number chosen by the member, so that it can tell the response to its request from earlier ones
public record RepairGrant(long member, long number) {

    public static final RepairGrant NONE = new RepairGrant(0, 0);

    /// Whether this grant keeps a member from getting one. That of a removed member does not.
    public boolean blocks(long other, ClusterMembers members) {
        return member != 0 && member != other && !members.removed().contains(member);
    }
}

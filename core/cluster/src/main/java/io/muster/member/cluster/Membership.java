package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import java.util.List;

/// The identity of a member within its cluster.
///
/// @param self this member, with its advertised addresses
/// @param members all known members, including this one; a data directory has more recent ones
/// @param founders the ids of the founders
public record Membership(long clusterId, MemberInfo self, List<MemberInfo> members, List<Long> founders) {
    public Membership {
        members = List.copyOf(members);
        founders = List.copyOf(founders);
        if (members.stream().noneMatch(member -> member.id() == self.id())) {
            throw new IllegalArgumentException("member " + self.hexId() + " is not among the initial members");
        }
    }

    /// The identity of a founder in a new cluster.
    public static Membership ofFounder(MemberInfo self, InitialCluster cluster) {
        return new Membership(
                cluster.clusterId(),
                self,
                cluster.members(),
                cluster.members().stream().map(MemberInfo::id).toList());
    }
}

package io.muster.keyspace.server.token;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.SignedLines;
import io.muster.member.cluster.TokenCredential;
import java.util.List;
import java.util.Set;

/// What a member knows of its cluster. Without a leader, that is its stored state, which may be outdated.
///
/// @param history 0 while it has no ID
/// @param credential empty until the cluster has committed one
/// @param self this member at the peer URLs where its process listens; none while it may be a copy
/// @param sought whether the others may not know those URLs
record OwnCluster(
        long clusterId,
        long history,
        List<MemberInfo> members,
        int targetSize,
        TokenCredential credential,
        Role role,
        MemberInfo self,
        boolean sought) {
    enum Role {
        LEADER,
        FOLLOWER,
        LEADERLESS
    }

    OwnCluster {
        members = List.copyOf(members);
    }

    boolean hasLeader() {
        return role != Role.LEADERLESS;
    }

    boolean canSign() {
        return !credential.text().isEmpty();
    }

    PublishedCluster publication(long sequence) {
        return new PublishedCluster(clusterId, sequence, credential.key(), members);
    }

    /// The signed text of a publication or a claim.
    String sign(SignedLines lines) {
        return credential.sign(PublishedCluster.withHistory(lines, history));
    }

    /// Whether a list has this member at its present peer URLs.
    boolean isIn(List<MemberInfo> list) {
        return list.stream()
                .anyMatch(member -> member.id() == self.id()
                        && Set.copyOf(member.peerUrls()).equals(Set.copyOf(self.peerUrls())));
    }
}

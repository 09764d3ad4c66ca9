package io.muster.member.peer;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The cluster as one member knows it. Every method may be called from any thread, and none blocks.
public interface ClusterView {
    /// All members, including this one.
    List<MemberInfo> members();

    /// The URLs at which to dial a member; empty for an unknown one.
    default List<String> peerUrls(long id) {
        return members().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .map(MemberInfo::peerUrls)
                .orElse(List.of());
    }

    /// The ids of the founders, including removed ones. A new member's log starts with them.
    List<Long> founders();

    /// Whether the member's removal is committed and the Raft group has dropped it.
    boolean isGone(long id);

    /// Records that the other members have removed this one.
    void thisMemberIsGone();

    /// Responds to [PeerLinks#compareSides]; empty while this member has no statement. Unlike the other methods, it
    /// may wait for the disk.
    ///
    /// @throws IllegalArgumentException when the statement is malformed
    default Optional<String> compareSides(String statement) {
        return Optional.empty();
    }

    /// Responds to [PeerLinks#clientsOf]; empty while this member serves no clients. It may take a moment.
    default String reportClients(String question) {
        return "";
    }

    /// The cluster version, as far as this member has applied the log.
    int version();

    /// The last Raft entry that this member has applied; 0 while it has no usable data.
    default long appliedIndex() {
        return 0;
    }

    /// See [io.muster.consensus.RaftEngine#fingerprintOf]. Unlike the other methods, it is only for the engine's
    /// thread.
    default long fingerprintOf(long index) {
        return 0;
    }

    /// The ID of the history that its log belongs to; 0 if that is unknown.
    default long history() {
        return 0;
    }

    /// The highest cluster version that this member supports.
    int supportedVersion();

    Keyspace keyspace();

    /// The users, the roles and the state of access control.
    Access access();

    /// The id of the leader; 0 when none is known.
    long leaderId();

    /// What this member tells of itself.
    MemberFigures figures();

    /// Changes the members. Completes when the keyspace has applied the change and a removed member has left
    /// the Raft group.
    CompletableFuture<CommandOutcome> change(MemberChange change);
}

package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.RaftGroupOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.SnapshotMeta;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// MicroRaft's node, with access to the internal parts that we need.
///
/// Besides this class, only [EngineStateMachine] uses an internal type. `MicroRaftInternalsTest` freezes both uses.
/// A fork of MicroRaft has to offer these methods. For the engine's thread, unless stated otherwise.
final class EngineNode {
    private final RaftNodeImpl node;

    EngineNode(RaftNode node) {
        this.node = (RaftNodeImpl) node;
    }

    /// MicroRaft's public interface.
    RaftNode node() {
        return node;
    }

    RaftModelFactory models() {
        return node.getModelFactory();
    }

    void handle(RaftMessage message) {
        node.handle(message);
    }

    int term() {
        return state().term();
    }

    /// May be called from any thread.
    RaftRole role() {
        return state().role();
    }

    boolean isLeader() {
        return state().leaderState() != null;
    }

    @Nullable
    RaftEndpoint leader() {
        return state().leader();
    }

    /// The member that this member voted for in this term. May be called from any thread.
    @Nullable
    RaftEndpoint vote() {
        return state().votedEndpoint();
    }

    /// May be called from any thread.
    long commitIndex() {
        return state().commitIndex();
    }

    long lastApplied() {
        return state().lastApplied();
    }

    /// Commits and applies entries without a leader's confirmation.
    void commit(long index) {
        if (index > commitIndex()) {
            state().commitIndex(index);
            node.applyLogEntries();
        }
    }

    /// The index of the last entry, or of the snapshot when no entry follows it.
    long lastIndex() {
        return log().lastLogOrSnapshotIndex();
    }

    int lastTerm() {
        return log().lastLogOrSnapshotEntry().getTerm();
    }

    /// May be called from any thread.
    long snapshotIndex() {
        return log().snapshotIndex();
    }

    SnapshotEntry snapshot() {
        return log().snapshotEntry();
    }

    boolean hasEntry(long index) {
        return log().containsLogEntry(index);
    }

    /// The term of an entry; 0 when the log does not hold the entry.
    int termOf(long index) {
        if (index == snapshotIndex()) {
            return snapshot().getTerm();
        }
        LogEntry entry = index > 0 ? log().getLogEntry(index) : null;
        return entry == null ? 0 : entry.getTerm();
    }

    /// The operation of an entry that the log holds.
    Operation operation(long index) {
        return (Operation) log().getLogEntry(index).getOperation();
    }

    /// Removes uncommitted entries, and rolls back a group change among them.
    void truncateFrom(long index) {
        List<LogEntry> taken = log().truncateEntriesFrom(index);
        if (taken.stream().anyMatch(entry -> entry.getOperation() instanceof RaftGroupOp)) {
            node.setStatus(RaftNodeStatus.ACTIVE);
            node.revertGroupMembers();
        }
    }

    /// Durably removes a follower's entries from this index on, unless one of them is committed.
    void dropUncommitted(long index) {
        if (index > commitIndex() && !isLeader()) {
            truncateFrom(index);
            log().flush();
        }
    }

    /// Replaces the entries up to an index with a snapshot.
    void setSnapshot(SnapshotEntry snapshot, long truncateUpTo) {
        log().setSnapshot(snapshot, truncateUpTo);
    }

    /// The number of entries before a snapshot that the engine keeps.
    ///
    /// @param entries the number of entries between two snapshots
    static int entriesKept(int entries) {
        return RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(entries);
    }

    /// Makes the engine continue after a snapshot from another member.
    void install(SnapshotEntry snapshot) {
        if (isCandidate()) {
            follow(term());
        }
        node.installSnapshot(snapshot);
    }

    boolean isTerminated() {
        return node.getStatus() == RaftNodeStatus.TERMINATED;
    }

    /// The place of the entry that is being applied, or was applied last.
    SnapshotMeta metaAt(long index) {
        RaftGroupMembersView group =
                state().committedGroupMembers().populate(models().createRaftGroupMembersViewBuilder());
        return new SnapshotMeta(index, termOf(index), SnapshotMarks.group(group));
    }

    Collection<RaftEndpoint> otherVoters() {
        return state().remoteVotingMembers();
    }

    /// Whether this leader is about to let another member lead.
    boolean isHandingOver() {
        return state().leadershipTransferState() != null;
    }

    boolean isVoter() {
        return state().isVotingMember(node.getLocalEndpoint());
    }

    RaftEndpoint self() {
        return node.getLocalEndpoint();
    }

    /// Whether the committed group has two voters, and this member is one of them.
    boolean isOneOfTwo() {
        Collection<RaftEndpoint> voters = node.getCommittedMembers().getVotingMembers();
        return voters.size() == 2 && voters.contains(self());
    }

    /// Whether the group has more than two members, counting learners and uncommitted additions.
    boolean hasThirdMember() {
        return node.getCommittedMembers().getMembers().size() > 2
                || node.getEffectiveMembers().getMembers().size() > 2;
    }

    /// The last index at which another member's log matches this leader's; -1 when this member does not
    /// lead it. May be called from any thread.
    long matchIndex(RaftEndpoint member) {
        FollowerState follower = follower(member);
        return follower == null ? -1 : follower.matchIndex();
    }

    /// Sends a member the log from the beginning.
    void sendFromTheBeginning(RaftEndpoint member) {
        FollowerState follower = follower(member);
        if (follower != null) {
            follower.matchIndex(0);
            follower.nextIndex(1);
        }
    }

    /// Whether the log on the heap has all that the engine needs to serve a member whose log ends at this index.
    boolean canSendAfter(long index) {
        return index >= snapshotIndex() || hasEntry(Math.max(1, index));
    }

    /// Sends a member the entries after an index, without waiting for the response to an earlier request.
    void resumeAfter(RaftEndpoint member, long index) {
        FollowerState follower = follower(member);
        if (follower != null) {
            follower.nextIndex(index + 1);
            follower.resetRequestBackoff();
            node.sendAppendEntriesRequest(member);
        }
    }

    /// The time of a member's last response, by the engine's clock; empty when this member does not lead
    /// it.
    OptionalLong lastResponse(RaftEndpoint member) {
        FollowerState follower = follower(member);
        return follower == null ? OptionalLong.empty() : OptionalLong.of(follower.responseTimestamp());
    }

    /// Records a heartbeat from another member.
    ///
    /// @param millis the time by the engine's clock
    void heartbeatReceived(RaftEndpoint from, long millis) {
        FollowerState follower = follower(from);
        if (follower != null) {
            // This is the response to no request, so requests in flight remain so.
            follower.responseReceived(-1, millis);
        } else if (!isLeader()) {
            leaderHeartbeatReceived(from);
        }
    }

    /// Records a heartbeat if its sender is the leader.
    void leaderHeartbeatReceived(RaftEndpoint from) {
        if (from.equals(leader())) {
            node.leaderHeartbeatReceived();
        }
    }

    boolean isCandidate() {
        return role() == RaftRole.CANDIDATE;
    }

    /// Whether a delayed task of the engine's ends an election.
    static boolean endsElection(Runnable task) {
        return task instanceof LeaderElectionTimeoutTask;
    }

    /// Becomes a follower without a leader, in the present term or a newer one.
    void follow(int newTerm) {
        node.toFollower(newTerm);
    }

    /// Drops the known leader and starts a pre-vote.
    void runPreVote() {
        node.leader(null);
        node.runPreVote();
    }

    /// This member's view of its group. May be called from any thread.
    RaftStatus status(long applied) {
        var term = node.getTerm();
        RaftEndpoint leader = term.getLeaderEndpoint();
        MemberRole role =
                switch (role()) {
                    case LEADER -> MemberRole.LEADER;
                    case CANDIDATE -> MemberRole.CANDIDATE;
                    case FOLLOWER, LEARNER -> MemberRole.FOLLOWER;
                };
        return new RaftStatus(role, term.getTerm(), applied, leader == null ? 0 : MemberEndpoint.idOf(leader));
    }

    /// The progress of the log. May be called from any thread; the numbers may be a moment apart.
    ///
    /// @param lastIndex the end of this member's log
    RaftProgress progress(long lastIndex) {
        Map<Long, Long> matched = new HashMap<>();
        if (isLeader()) {
            matched.put(MemberEndpoint.idOf(node.getLocalEndpoint()), lastIndex);
            for (RaftEndpoint other : state().remoteMembers()) {
                long match = matchIndex(other);
                if (match >= 0) {
                    matched.put(MemberEndpoint.idOf(other), match);
                }
            }
        }
        RaftEndpoint vote = vote();
        return new RaftProgress(vote == null ? 0 : MemberEndpoint.idOf(vote), commitIndex(), matched);
    }

    private @Nullable FollowerState follower(RaftEndpoint member) {
        LeaderState leading = state().leaderState();
        return leading == null ? null : leading.getFollowerStateOrNull(member);
    }

    private RaftState state() {
        return node.state();
    }

    private RaftLog log() {
        return state().log();
    }
}

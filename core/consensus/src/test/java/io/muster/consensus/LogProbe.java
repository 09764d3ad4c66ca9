package io.muster.consensus;

import io.microraft.report.RaftGroupMembers;
import io.muster.storage.LogRecord;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A look into the engine's log, for simulations.
public final class LogProbe {
    private final EngineNode node;

    public LogProbe(RaftEngine engine) {
        this.node = ((MicroRaftEngine) engine).node();
    }

    public int term() {
        return node.term();
    }

    public boolean isLeader() {
        return node.isLeader();
    }

    /// The id of the leader; 0 when it knows none.
    public long leader() {
        return node.leader() instanceof MemberEndpoint endpoint ? endpoint.id() : 0;
    }

    /// The id of the member that this one voted for in its term; 0 when it has not voted.
    public long vote() {
        return node.vote() instanceof MemberEndpoint endpoint ? endpoint.id() : 0;
    }

    /// The voters that it counts on, also by a change that is not committed yet.
    public Set<Long> voters() {
        return votersOf(node.node().getEffectiveMembers());
    }

    /// The voters that follow from the entries up to this one; empty if it has forgotten them.
    public Optional<Set<Long>> votersAt(long index) {
        return Stream.of(node.node().getEffectiveMembers(), node.node().getCommittedMembers())
                .filter(group -> group.getLogIndex() <= index)
                .findFirst()
                .map(LogProbe::votersOf);
    }

    private static Set<Long> votersOf(RaftGroupMembers group) {
        Set<Long> voters = new TreeSet<>();
        AbsentVoter.without(group.getVotingMembers()).forEach(voter -> voters.add(((MemberEndpoint) voter).id()));
        return voters;
    }

    /// The entry that the present voters follow from, also when it is not committed yet.
    public long groupIndex() {
        return node.node().getEffectiveMembers().getLogIndex();
    }

    /// Whether it still counts on a change of the group that was taken back.
    public boolean hasForeignGroup() {
        return groupIndex() <= node.lastApplied()
                && groupIndex() != node.node().getCommittedMembers().getLogIndex();
    }

    public long applied() {
        return node.lastApplied();
    }

    public long lastIndex() {
        return node.lastIndex();
    }

    public long snapshotIndex() {
        return node.snapshotIndex();
    }

    /// An entry that the log holds.
    public LogRecord.Entry entry(long index) {
        return new LogRecord.Entry(index, termOf(index), node.operation(index).encoded());
    }

    /// The term of an entry; 0 when the log does not hold the entry.
    public int termOf(long index) {
        return node.termOf(index);
    }
}

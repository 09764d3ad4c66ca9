package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.report.RaftGroupMembers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The changes of the engine's group.
final class EngineMembership {
    /// The number of entries that a learner may lack when it becomes a voter.
    private static final int LACKING_MAX = 128;

    private final EngineNode node;
    private final EngineClock clock;
    // Many checks ask for the group at each tick. The engine replaces its object at each change.
    private volatile @Nullable Converted last;

    private record Converted(RaftGroupMembers source, Group group) {}

    EngineMembership(EngineNode node, EngineClock clock) {
        this.node = node;
        this.clock = clock;
    }

    /// The committed group, as far as this member knows. May be called from any thread.
    Group group() {
        RaftGroupMembers committed = node.node().getCommittedMembers();
        boolean changing = node.node().getEffectiveMembers().getLogIndex() != committed.getLogIndex();
        Converted known = last;
        if (known == null || !known.source.equals(committed) || known.group.changing() != changing) {
            known = new Converted(
                    committed,
                    new Group(
                            ids(committed.getMembers()),
                            ids(committed.getVotingMembers()),
                            committed.getLogIndex(),
                            changing));
            last = known;
        }
        return known.group;
    }

    /// The voters that this member would ask in an election. May be called from any thread.
    Set<Long> latestVoters() {
        return ids(node.node().getEffectiveMembers().getVotingMembers());
    }

    /// Starts a step, if the engine is ready for it. For the engine's thread.
    ///
    /// While this member hands over leadership, there is none: MicroRaft fails when the one that shall
    /// lead is removed.
    void take(GroupStep step, long member, Runnable onDone) {
        if (node.isHandingOver()) {
            onDone.run();
            return;
        }
        MemberEndpoint endpoint = new MemberEndpoint(member);
        RaftGroupMembers group = node.node().getCommittedMembers();
        // The engine checks a replicated group change like its own: one at a time, after a commit in this term.
        CompletableFuture<?> change = step == GroupStep.WITHDRAW
                ? node.node()
                        .replicate(new GroupChangeEntry(
                                step,
                                endpoint,
                                without(group.getMembers(), endpoint),
                                without(group.getVotingMembers(), endpoint)))
                : node.node().changeMembership(endpoint, step.mode(), group.getLogIndex());
        var _ = change.whenComplete((_, _) -> onDone.run());
    }

    private static List<RaftEndpoint> without(Collection<RaftEndpoint> endpoints, RaftEndpoint left) {
        return endpoints.stream().filter(each -> !each.equals(left)).toList();
    }

    /// Whether a member has nearly all of the leader's log. For the engine's thread.
    boolean hasCaughtUp(long member) {
        long match = node.matchIndex(new MemberEndpoint(member));
        return match > 0 && match >= node.lastIndex() - LACKING_MAX;
    }

    /// Whether a member has not responded for this long since this member became leader. For the engine's
    /// thread.
    boolean isSilent(long member, Duration time) {
        OptionalLong answered = node.lastResponse(new MemberEndpoint(member));
        return answered.isPresent() && clock.millis() - answered.getAsLong() > clock.engineMillis(time);
    }

    private static Set<Long> ids(Collection<RaftEndpoint> endpoints) {
        return AbsentVoter.without(endpoints).stream().map(MemberEndpoint::idOf).collect(Collectors.toSet());
    }
}

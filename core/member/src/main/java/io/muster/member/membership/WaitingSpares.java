package io.muster.member.membership;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.consensus.RaftStatus;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.JoinRules;
import io.muster.member.cluster.SpareTurns;
import io.muster.member.cluster.TurnMessages.TurnReply;
import io.muster.member.cluster.TurnMessages.TurnReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Gives the [SpareTurns] this member's clock and its view of the cluster.
public final class WaitingSpares {
    private final SpareTurns turns = new SpareTurns();
    private final MembershipTasks.Setup setup;
    private final RaftEngine engine;
    private final Scheduler scheduler;
    private final KnownMembers known;
    private final Absences absences;

    // The keys of the voters' URLs at the last tick, which would otherwise be hashed at every tick.
    private Map<List<String>, Long> voterKeys = Map.of();

    WaitingSpares(MembershipTasks.Setup setup, KnownMembers known, Absences absences) {
        this.setup = setup;
        this.engine = setup.engine();
        this.scheduler = setup.scheduler();
        this.known = known;
        this.absences = absences;
    }

    /// See [SpareTurns#ask].
    public TurnReply ask(Candidate candidate, Optional<TurnReport> report, boolean onlyFull) {
        return turns.ask(SpareTurns.keyOf(candidate.peerUrls()), report, onlyFull, scheduler.nanoTime());
    }

    /// See [SpareTurns#hasWaitingSpare]. For any thread.
    public boolean hasWaitingSpare() {
        return turns.hasWaitingSpare(scheduler.nanoTime());
    }

    /// Call often, on the engine's thread.
    void tick() {
        RaftStatus status = engine.status();
        turns.tick(
                status.role() == MemberRole.LEADER ? view(status.term()) : SpareTurns.View.FOLLOWER,
                scheduler.nanoTime());
    }

    private SpareTurns.View view(long term) {
        long self = setup.settings().membership().self().id();
        MemberPlan plan = setup.store().cluster().plan();
        Set<Long> voters = engine.group().voters();
        Map<Long, Duration> absent = absences.ofMembers();
        Map<List<String>, Long> hashed = new HashMap<>();
        long newcomerKey = 0;
        boolean complete = !engine.group().changing();
        for (MemberInfo member : known.members()) {
            long id = member.id();
            if (voters.contains(id)) {
                Long last = voterKeys.get(member.peerUrls());
                long key = last == null ? SpareTurns.keyOf(member.peerUrls()) : last;
                hashed.put(member.peerUrls(), key);
                newcomerKey = id == plan.newcomer() ? key : newcomerKey;
                complete &= id == self || (setup.links().isConnected(id) && !absent.containsKey(id));
            } else if (!member.learner()) {
                // A newcomer that was lost before its vote stays listed until the next join.
                complete &= absences.ofNewcomer(id).compareTo(JoinRules.NEWCOMER_TIMEOUT) >= 0;
            }
        }
        voterKeys = hashed;
        Set<Long> keys = new HashSet<>(hashed.values());
        complete &= keys.size() == voters.size()
                && voters.size() >= plan.target(known.founders().size());
        return new SpareTurns.View(term, complete, keys, newcomerKey == 0 ? 0 : plan.newcomer(), newcomerKey);
    }
}

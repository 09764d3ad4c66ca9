package io.muster.member.membership;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Group;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import java.util.Set;

/// Has the leader withdraw a [ProvisionalVoter] before a removal is proposed, if the withdrawal needs the member to be
/// removed. Afterwards that member may be switched off, and a change that waited for it would cost the quorum.
///
/// A request only makes the leader take an ordinary step earlier. It expires, so the vote returns if no
/// removal follows.
public final class VoteWithdrawal {
    private final long self;
    private final RaftEngine engine;
    private final Outbox outbox;
    private final ProvisionalVoter provisional;
    private final long holdNanos;
    private final Scheduler scheduler;
    private volatile long wantedUntil;

    /// @param holdNanos how long a request counts
    VoteWithdrawal(
            long self,
            RaftEngine engine,
            Outbox outbox,
            ProvisionalVoter provisional,
            long holdNanos,
            Scheduler scheduler) {
        this.self = self;
        this.engine = engine;
        this.outbox = outbox;
        this.provisional = provisional;
        this.holdNanos = holdNanos;
        this.scheduler = scheduler;
        this.wantedUntil = scheduler.nanoTime();
    }

    /// Whether the removal may be proposed now. Call it again until then, because it repeats the request.
    ///
    /// @param active the members that count toward a quorum
    boolean prepare(long subject, Set<Long> active) {
        Group group = engine.group();
        Set<Long> voters = provisional.establishedVoters(group);
        long others = voters.stream()
                .filter(id -> id != subject && active.contains(id))
                .count();
        boolean votes = provisional.in(group).isPresent();
        if (!voters.contains(subject)
                || others > voters.size() / 2
                || (!votes && provisional.candidate(group).isEmpty())) {
            return true;
        }
        long leader = engine.status().leaderId();
        if (leader == self) {
            requested();
        } else if (leader != 0) {
            outbox.send(leader, Outbox.newFrame(1).put(FrameKind.WITHDRAW_VOTE).flip());
        }
        return !votes && !group.changing();
    }

    /// Handles a member's request. For any thread.
    public void requested() {
        wantedUntil = scheduler.nanoTime() + holdNanos;
    }

    /// Whether a leader should keep the group without a provisional voter now.
    boolean isWanted() {
        return scheduler.nanoTime() - wantedUntil < 0;
    }
}

package io.muster.member.repair;

import io.muster.keyspace.Command;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.RepairGrant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running member's side of its own repair. It serves until the leader can do without it, because stopping at once
/// could cost the cluster its quorum. For the engine's thread.
public final class RepairRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RepairRequests.class);

    // By the first attempt, it has heard which other members are damaged.
    private static final int REQUESTS_PER_HANDOVER = 4;

    private final RepairContext member;
    private final RepairArbiter others;

    private long askedNanos;
    private long requests;
    private volatile boolean ending;

    public RepairRequests(RepairContext member, RepairArbiter others) {
        this.member = member;
        this.others = others;
    }

    /// Call often.
    public void tick() {
        endRepair();
        long now = member.scheduler().nanoTime();
        if (member.damage().finding().isEmpty()
                || !member.hasRepairs()
                || (requests > 0
                        && now - askedNanos
                                < RepairContext.requestPause(member.election()).toNanos())) {
            return;
        }
        askedNanos = now;
        if (member.damage().isRepairable()) {
            RepairFrame request = new RepairFrame(false, member.history().getAsLong(), RepairFrame.RUNNING);
            for (long id : member.engine().group().members()) {
                if (id != member.self()) {
                    var _ = member.links().send(id, request.encode());
                }
            }
        }
        if (++requests % REQUESTS_PER_HANDOVER == 0
                && member.leads()
                && member.damage().isRepairable()) {
            var _ = member.engine().handOver(id -> !others.isDamaged(id));
        }
    }

    /// Handles the leader's consent to a stop.
    public void answered(RepairFrame consent) {
        String finding = member.damage().finding();
        if (consent.number() == RepairFrame.RUNNING
                && consent.history() == member.history().getAsLong()
                && !finding.isEmpty()) {
            member.damage().need().complete(new RepairNeed(finding, true, false));
        }
    }

    // A member that runs on its old files also returns the grant, which it has not used.
    private void endRepair() {
        RepairGrant grant = member.store().cluster().repair();
        if (grant.member() != member.self()
                || ending
                || !member.engine().counts()
                || member.engine().status().leaderId() == 0) {
            return;
        }
        ending = true;
        var _ = member.propose().apply(new Command.EndRepair(grant)).whenComplete((outcome, _) -> {
            if (outcome != null
                    && !(outcome instanceof Failure)
                    && member.damage().finding().isEmpty()) {
                LOG.info("the repair is complete, and this member counts toward a quorum again");
            }
            ending = false;
        });
    }
}

package io.muster.member.membership;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.reboot.Reboots;
import io.muster.keyspace.store.Store;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's task of removing a replaced member once its successor has caught up. Only then does the successor get
/// its vote, so the quorum never grows to depend on it.
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private final RaftEngine engine;
    private final Store store;
    private final Keyspace keyspace;
    private final LongFunction<CompletableFuture<CommandOutcome>> checkedRemoval;
    private final Duration election;
    private final Scheduler scheduler;

    private volatile boolean underWay;

    Succession(
            RaftEngine engine,
            Store store,
            Keyspace keyspace,
            LongFunction<CompletableFuture<CommandOutcome>> checkedRemoval,
            Duration election,
            Scheduler scheduler) {
        this.engine = engine;
        this.store = store;
        this.keyspace = keyspace;
        this.checkedRemoval = checkedRemoval;
        this.election = election;
        this.scheduler = scheduler;
    }

    /// Whether a member must wait for the removal of its predecessor.
    boolean holdsBack(long id) {
        MemberPlan plan = store.cluster().plan();
        return plan.newcomer() == id && plan.predecessor(store.members()).isPresent();
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (underWay || engine.status().role() != MemberRole.LEADER) {
            return;
        }
        MemberPlan plan = store.cluster().plan();
        plan.predecessor(store.members()).ifPresent(old -> store.members()
                .member(plan.newcomer())
                .filter(this::isReady)
                .ifPresent(successor -> remove(old, successor)));
    }

    private boolean isReady(MemberInfo successor) {
        return !successor.name().isEmpty()
                && engine.group().members().contains(successor.id())
                && !engine.isSilent(successor.id(), election)
                && engine.hasCaughtUp(successor.id());
    }

    private void remove(MemberInfo old, MemberInfo successor) {
        underWay = true;
        var _ = checkedRemoval.apply(old.id()).whenComplete((_, _) -> {
            if (store.members().removed().contains(old.id())) {
                LOG.info("member {} has replaced member {}", successor.hexId(), old.hexId());
                releaseSlots(old, successor);
            }
            scheduler.after(election.toNanos(), () -> underWay = false);
        });
    }

    // The slot of a machine that is gone would block all reboots. A machine that kept its name releases its own.
    private void releaseSlots(MemberInfo old, MemberInfo successor) {
        for (Reboots.Slot slot : Reboots.of(store::look).slots()) {
            if (slot.isOf(old) && !slot.isOf(successor)) {
                var _ = new RebootLock(keyspace::submit, keyspace::get, slot.lock()).release(slot.holder());
            }
        }
    }
}

package io.muster.member.membership;

import io.muster.consensus.Group;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberVerdict;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The requests to remove or promote a member that wait until the Raft group has followed. Before that, no member
/// may be switched off.
final class PendingGroupChanges {
    private static final Failure TIMED_OUT = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: request timed out", 0);

    private final Supplier<Group> group;
    private final long patienceNanos;
    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private record Waiting(
            Predicate<Group> followed,
            CommandOutcome outcome,
            long deadline,
            CompletableFuture<CommandOutcome> answer) {}

    PendingGroupChanges(Supplier<Group> group, long patienceNanos, Scheduler scheduler) {
        this.group = group;
        this.patienceNanos = patienceNanos;
        this.scheduler = scheduler;
    }

    /// Completes with `outcome` when the Raft group has followed, or at once if the change was rejected.
    CompletableFuture<CommandOutcome> await(Predicate<Group> followed, CommandOutcome outcome) {
        if (!(outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE)) {
            return CompletableFuture.completedFuture(outcome);
        }
        CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
        waiting.add(new Waiting(followed, outcome, scheduler.nanoTime() + patienceNanos, answer));
        return answer;
    }

    /// The outcome of this member's own removal. The other members may drop it before it learns that the
    /// removal is committed. Their removal notice then counts as success.
    ///
    /// @param gone completes when a removal notice arrives
    CompletableFuture<CommandOutcome> ofSelf(CompletableFuture<CommandOutcome> decision, CompletableFuture<Void> gone) {
        CompletableFuture<CommandOutcome> notified = gone.thenApply(_ -> new MembershipOutcome(MemberVerdict.DONE, 0));
        CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
        var _ = notified.thenAccept(answer::complete);
        var _ = decision.thenAccept(outcome -> {
            if (outcome instanceof Failure) {
                scheduler.after(patienceNanos, () -> answer.complete(outcome));
            } else {
                answer.complete(outcome);
            }
        });
        return answer;
    }

    /// Call often.
    void tick() {
        if (waiting.isEmpty()) {
            return;
        }
        Group now = group.get();
        for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
            Waiting next = all.next();
            if (next.followed.test(now)) {
                all.remove();
                next.answer.complete(next.outcome);
            } else if (scheduler.nanoTime() - next.deadline > 0) {
                all.remove();
                next.answer.complete(TIMED_OUT);
            }
        }
    }

    /// Fails all waiting requests.
    void close() {
        waiting.forEach(left -> left.answer.complete(TIMED_OUT));
    }
}

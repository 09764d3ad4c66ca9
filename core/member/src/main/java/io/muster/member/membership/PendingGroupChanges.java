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

/// The requests to add, remove or promote a member that wait until the Raft group has followed. Before that,
/// no member may be switched off.
final class PendingGroupChanges {
    private static final Failure TIMED_OUT = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: request timed out", 0);
    private static final CommandOutcome NOTIFIED = new MembershipOutcome(MemberVerdict.DONE, 0);

    private final Supplier<Group> group;
    private final long patienceNanos;
    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    private record Waiting(
            Predicate<Group> followed,
            CommandOutcome outcome,
            Failure otherwise,
            long deadline,
            CompletableFuture<CommandOutcome> answer) {}

    PendingGroupChanges(Supplier<Group> group, long patienceNanos, Scheduler scheduler) {
        this.group = group;
        this.patienceNanos = patienceNanos;
        this.scheduler = scheduler;
    }

    /// Completes with `outcome` when the Raft group has followed, or at once if the change was rejected.
    CompletableFuture<CommandOutcome> await(Predicate<Group> followed, CommandOutcome outcome) {
        return is(MemberVerdict.DONE, outcome)
                ? enqueue(followed, outcome, TIMED_OUT)
                : CompletableFuture.completedFuture(outcome);
    }

    /// The outcome of another member's removal. A repeated request waits too, because its caller takes the response
    /// that the member was removed already for a success.
    CompletableFuture<CommandOutcome> ofOther(long id, CompletableFuture<CommandOutcome> decision) {
        return decision.thenCompose(outcome -> isRemoval(outcome)
                ? enqueue(now -> !now.members().contains(id), outcome, TIMED_OUT)
                : CompletableFuture.completedFuture(outcome));
    }

    /// The outcome of this member's own removal. It does not receive the entry that drops it from the Raft group, so
    /// only a removal notice counts as success. That may arrive before it learns of the decision, or instead.
    ///
    /// @param gone completes when a removal notice arrives
    CompletableFuture<CommandOutcome> ofSelf(CompletableFuture<CommandOutcome> decision, CompletableFuture<Void> gone) {
        CompletableFuture<CommandOutcome> response = new CompletableFuture<>();
        var _ = gone.thenRun(() -> response.complete(NOTIFIED));
        var _ = decision.thenCompose(outcome -> isRemoval(outcome) || outcome instanceof Failure
                        ? enqueue(_ -> gone.isDone(), NOTIFIED, outcome instanceof Failure own ? own : TIMED_OUT)
                        : CompletableFuture.completedFuture(outcome))
                .thenAccept(response::complete);
        return response;
    }

    private static boolean isRemoval(CommandOutcome outcome) {
        return is(MemberVerdict.DONE, outcome) || is(MemberVerdict.REMOVED, outcome);
    }

    private static boolean is(MemberVerdict verdict, CommandOutcome outcome) {
        return outcome instanceof MembershipOutcome decided && decided.verdict() == verdict;
    }

    private CompletableFuture<CommandOutcome> enqueue(
            Predicate<Group> followed, CommandOutcome outcome, Failure otherwise) {
        CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
        waiting.add(new Waiting(followed, outcome, otherwise, scheduler.nanoTime() + patienceNanos, answer));
        if (closed) {
            answer.complete(otherwise);
        }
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
                next.answer.complete(next.otherwise);
            }
        }
    }

    /// Fails all waiting requests.
    void close() {
        closed = true;
        waiting.forEach(left -> left.answer.complete(left.otherwise));
    }
}

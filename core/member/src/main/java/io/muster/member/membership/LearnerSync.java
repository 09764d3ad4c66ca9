package io.muster.member.membership;

import io.muster.consensus.FrameKind;
import io.muster.consensus.MemberRole;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Store;
import io.muster.member.queue.RaftFailures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/// The check before a promotion. Only the leader knows whether a learner is in sync, so any other member asks it,
/// at each tick until it has a response.
public final class LearnerSync {
    private final RaftEngine engine;
    private final Outbox outbox;
    private final Store store;
    private final Keyspace keyspace;
    private final Duration election;
    private final long patienceNanos;
    private final Scheduler scheduler;
    private final Map<Long, Question> questions = new ConcurrentSkipListMap<>();

    /// @param objection completes with the verdict `DONE` when there is none
    private record Question(long learner, long deadline, CompletableFuture<CommandOutcome> objection) {}

    LearnerSync(
            RaftEngine engine,
            Outbox outbox,
            Store store,
            Keyspace keyspace,
            Duration election,
            long patienceNanos,
            Scheduler scheduler) {
        this.engine = engine;
        this.outbox = outbox;
        this.store = store;
        this.keyspace = keyspace;
        this.election = election;
        this.patienceNanos = patienceNanos;
        this.scheduler = scheduler;
    }

    /// Runs the promotion if the member is a started learner that is in sync with the leader.
    CompletableFuture<CommandOutcome> ifInSync(long id, Supplier<CompletableFuture<CommandOutcome>> promotion) {
        return keyspace.barrier()
                .thenCompose(failure -> failure.isPresent()
                        ? CompletableFuture.<CommandOutcome>completedFuture(failure.get())
                        : check(id))
                .thenCompose(outcome ->
                        outcome instanceof MembershipOutcome checked && checked.verdict() == MemberVerdict.DONE
                                ? promotion.get()
                                : CompletableFuture.completedFuture(outcome));
    }

    // Only learners are asked about, so no release without these frames gets one.
    private CompletableFuture<CommandOutcome> check(long id) {
        ClusterMembers members = store.members();
        MemberVerdict verdict =
                engine.group().voters().contains(id) && !members.removed().contains(id)
                        ? MemberVerdict.NOT_A_LEARNER
                        : members.decide(new MemberChange.Promote(id), false).verdict();
        if (verdict != MemberVerdict.DONE) {
            return CompletableFuture.completedFuture(new MembershipOutcome(verdict, store.index()));
        }
        var question = new Question(id, scheduler.nanoTime() + patienceNanos, new CompletableFuture<>());
        questions.put(scheduler.random(), question);
        return question.objection();
    }

    /// Call often, on the engine's thread.
    void tick() {
        questions.forEach((number, question) -> {
            if (scheduler.nanoTime() - question.deadline() > 0) {
                end(number, RaftFailures.TIMED_OUT);
            } else if (leads()) {
                answered(number, isInSync(question.learner()));
            } else if (engine.status().leaderId() != 0) {
                outbox.send(
                        engine.status().leaderId(),
                        Outbox.newFrame(17)
                                .put(FrameKind.LEARNER_SYNC)
                                .putLong(number)
                                .putLong(question.learner())
                                .flip());
            }
        });
    }

    /// Handles the question of another member.
    public void asked(long from, long number, long learner) {
        engine.execute(() -> {
            if (leads()) {
                outbox.send(
                        from,
                        Outbox.newFrame(10)
                                .put(FrameKind.LEARNER_SYNC_IS)
                                .putLong(number)
                                .put((byte) (isInSync(learner) ? 1 : 0))
                                .flip());
            }
        });
    }

    /// Handles the leader's response.
    public void answered(long number, boolean inSync) {
        end(
                number,
                new MembershipOutcome(inSync ? MemberVerdict.DONE : MemberVerdict.LEARNER_NOT_READY, store.index()));
    }

    /// Fails all waiting requests.
    void close() {
        questions.keySet().forEach(number -> end(number, RaftFailures.STOPPED));
    }

    private void end(long number, CommandOutcome outcome) {
        Question question = questions.remove(number);
        if (question != null) {
            question.objection().complete(outcome);
        }
    }

    private boolean leads() {
        return engine.status().role() == MemberRole.LEADER;
    }

    private boolean isInSync(long learner) {
        return outbox.isConnected(learner) && !engine.isSilent(learner, election) && engine.hasCaughtUp(learner);
    }
}

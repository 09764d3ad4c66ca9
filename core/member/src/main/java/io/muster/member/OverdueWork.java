package io.muster.member;

import io.muster.consensus.RaftEngine;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.condition.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Reports the jobs of the engine's thread whose work stays undone. They retry at every tick and have no
/// single failure to report, so each is judged by its result.
final class OverdueWork {
    private static final String READ_LOGS =
            "read this member's log and the leader's; if this persists, restart the leader";

    private final ConditionList conditions;
    private final RaftEngine engine;
    private final List<Watched> jobs = new ArrayList<>();

    private record Watched(JobStatus status, Supplier<Optional<String>> problem, String remedy) {}

    OverdueWork(ConditionList conditions, RaftEngine engine) {
        this.conditions = conditions;
        this.engine = engine;
    }

    void watch(BackgroundJob job, Supplier<Optional<String>> problem, String remedy) {
        jobs.add(new Watched(conditions.add(job), problem, remedy));
    }

    /// Watches a job that commits an entry. Nobody expects that without a leader.
    void watchProposals(BackgroundJob job, BooleanSupplier pending, String problem) {
        watch(
                job,
                () -> Optional.of(problem).filter(_ -> engine.status().leaderId() != 0 && pending.getAsBoolean()),
                READ_LOGS);
    }

    /// For the engine's thread.
    void look() {
        for (Watched job : jobs) {
            job.problem.get().ifPresentOrElse(text -> job.status.failed(text, job.remedy), job.status::succeeded);
        }
    }
}

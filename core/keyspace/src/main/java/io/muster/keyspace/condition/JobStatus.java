package io.muster.keyspace.condition;

import io.muster.keyspace.wire.Diagnosis.Problem;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One job's entry in a [ConditionList]. The job reports each attempt, from any thread, and does its own
/// logging.
public final class JobStatus {
    private final BackgroundJob job;
    private final LongSupplier nanoTime;
    private @Nullable Problem failure;
    private long failingSince;
    private boolean dead;

    JobStatus(BackgroundJob job, LongSupplier nanoTime) {
        this.job = job;
        this.nanoTime = nanoTime;
    }

    BackgroundJob job() {
        return job;
    }

    /// Reports a failed attempt. It is a warning once the job has failed for its grace period.
    ///
    /// @param problem shown without authentication, so it must contain no token, secret or key
    public void failed(String problem, String remedy) {
        report(new Problem(false, job.check(), "", problem, remedy));
    }

    /// As [#failed], but an error, which makes `etcdctl doctor` fail.
    public void failedSeverely(String problem, String remedy) {
        report(new Problem(true, job.check(), "", problem, remedy));
    }

    /// Clears the failure: an attempt has succeeded, or there is nothing left to do.
    public synchronized void succeeded() {
        if (!dead) {
            failure = null;
        }
    }

    /// Reports that an unexpected exception has ended the job. Only a restart clears that.
    public synchronized void died(Throwable fault) {
        dead = true;
        failure = death(job.check(), job.title(), fault);
    }

    // The exception's message may contain anything.
    static Problem death(String check, String subject, Throwable fault) {
        return new Problem(
                true,
                check,
                "",
                subject + " has stopped after an unexpected " + fault.getClass().getSimpleName(),
                "restart the server, and report the stack trace in its log");
    }

    /// Wraps the body of the job's thread, so that an exception that ends it is reported before it
    /// propagates.
    public Runnable guard(Runnable body) {
        return () -> {
            try {
                body.run();
            } catch (RuntimeException | Error fault) {
                died(fault);
                throw fault;
            }
        };
    }

    private synchronized void report(Problem problem) {
        if (dead) {
            return;
        }
        if (failure == null) {
            failingSince = nanoTime.getAsLong();
        }
        failure = problem;
    }

    synchronized Optional<Problem> condition() {
        return Optional.ofNullable(failure)
                .filter(_ -> dead
                        || nanoTime.getAsLong() - failingSince >= job.grace().toNanos());
    }
}

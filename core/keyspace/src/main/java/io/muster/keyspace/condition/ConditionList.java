package io.muster.keyspace.condition;

import io.muster.keyspace.wire.Diagnosis.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The conditions of one server. Every method may be called from any thread, and none blocks.
public final class ConditionList {
    /// The check of a thread that has ended.
    public static final String THREAD = "thread";

    private final LongSupplier nanoTime;
    private final List<JobStatus> jobs = new CopyOnWriteArrayList<>();
    private final List<Supplier<List<Problem>>> sources = new CopyOnWriteArrayList<>();

    public ConditionList(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Adds an entry. Each part of a job that fails and recovers independently takes its own, once.
    public JobStatus add(BackgroundJob job) {
        JobStatus status = new JobStatus(job, nanoTime);
        jobs.add(status);
        return status;
    }

    /// Whether the server runs this job.
    public boolean has(BackgroundJob job) {
        return jobs.stream().anyMatch(status -> status.job() == job);
    }

    /// Adds conditions that follow from the current state, such as those of the setup.
    ///
    /// @param source must not block; the names of its checks must be constants, because they are metric
    ///     labels
    public void include(Supplier<List<Problem>> source) {
        sources.add(source);
    }

    /// Reports that an unexpected exception has ended a thread that has no [JobStatus].
    public void threadEnded(String name, Throwable fault) {
        List<Problem> ended = List.of(JobStatus.death(THREAD, "the thread " + name, fault));
        include(() -> ended);
    }

    public List<Problem> current() {
        List<Problem> found = new ArrayList<>();
        for (Supplier<List<Problem>> source : sources) {
            try {
                found.addAll(source.get());
            } catch (RuntimeException e) {
                found.add(new Problem(
                        false,
                        "incomplete",
                        "",
                        "the server cannot check its state: " + e.getClass().getSimpleName(),
                        "read its log"));
            }
        }
        jobs.forEach(job -> job.condition().ifPresent(found::add));
        return found.stream().distinct().toList();
    }
}

package io.muster.keyspace.server.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Runs the schedules of one seed after the other, several at once, until something is wrong or time is up.
final class Search {
    private static final long LINE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Consumer<String> out;
    private final long begin = System.nanoTime();
    private final Coverage coverage = new Coverage();
    private long nextLine = begin + LINE_NANOS;
    private long schedules;
    private long steps;
    private long acknowledged;
    private Availability.Figures availability = Availability.Figures.NONE;
    private long slowestSeed;
    private @Nullable Found found;

    /// What is wrong after a schedule.
    record Found(Schedule schedule, String violation) {
        /// The shortest schedule that fails like this one, of those that are found in that time.
        Found shrunk(Function<Schedule, @Nullable String> run, Duration limit) {
            long begin = System.nanoTime();
            Schedule shortest =
                    Shrinker.shrink(schedule, violation, run, () -> System.nanoTime() - begin < limit.toNanos());
            String last = run.apply(shortest);
            return last == null ? this : new Found(shortest, last);
        }
    }

    /// @param out gets a line of progress every ten seconds, and one at the end
    Search(Consumer<String> out) {
        this.out = out;
    }

    /// Runs schedules for a while.
    ///
    /// @return what was wrong, and how to see it again; null when nothing was
    static @Nullable String failure(long firstSeed, Duration limit, Consumer<String> out) {
        Found found = new Search(out).run(firstSeed, seed -> ScheduleGenerator.generate(seed, 0), limit);
        return found == null
                ? null
                : found.violation() + "\nTo see it again: ./muster simulate --seed "
                        + found.schedule().seed();
    }

    /// Runs schedules on all processors until one fails, or time is up. Each of them runs in one thread.
    ///
    /// @return null when nothing was wrong
    @Nullable
    Found run(long firstSeed, LongFunction<Schedule> generator, Duration limit) {
        AtomicLong seed = new AtomicLong(firstSeed);
        int processors = Runtime.getRuntime().availableProcessors();
        try (ExecutorService workers = Executors.newFixedThreadPool(processors)) {
            List<Future<?>> searches = new ArrayList<>();
            for (int i = 0; i < processors; i++) {
                searches.add(workers.submit(() -> {
                    while (goesOn(limit)) {
                        Schedule schedule = generator.apply(seed.getAndIncrement());
                        count(schedule, Simulation.run(schedule));
                    }
                }));
            }
            for (Future<?> search : searches) {
                search.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("a schedule did not end", e);
        }
        return end();
    }

    private synchronized boolean goesOn(Duration limit) {
        return found == null && System.nanoTime() - begin < limit.toNanos();
    }

    private synchronized void count(Schedule schedule, Simulation.Result result) {
        schedules++;
        steps += result.steps();
        acknowledged += result.acknowledged();
        if (result.availability().worstRatio() > availability.worstRatio()) {
            slowestSeed = schedule.seed();
        }
        availability = availability.plus(result.availability());
        coverage.add(result.coverage());
        if (result.violation() != null && found == null) {
            found = new Found(schedule, result.violation());
        }
        if (System.nanoTime() > nextLine) {
            nextLine += LINE_NANOS;
            tell();
        }
    }

    private synchronized @Nullable Found end() {
        tell();
        out.accept(availability + " (seed " + slowestSeed + ")");
        out.accept(coverage.toString());
        return found;
    }

    private void tell() {
        double seconds = (System.nanoTime() - begin) / 1e9;
        out.accept("%,d schedules in %.0f s, %.0f a second, with %,d steps and %,d acknowledged operations"
                .formatted(schedules, seconds, schedules / seconds, steps, acknowledged));
    }
}

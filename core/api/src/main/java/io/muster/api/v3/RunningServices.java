package io.muster.api.v3;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Policy;
import io.muster.common.admission.MemoryPool;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// [MemberServices] on the threads of this process.
final class RunningServices {
    private static final Logger LOG = LoggerFactory.getLogger(RunningServices.class);
    private static final Duration TICK = Duration.ofMillis(100);

    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    // Short reads get more places than processors, to overlap waits for the disk.
    private static final int SHORT_READS = Math.max(8, 2 * PROCESSORS);
    private static final int LONGER_READS = Math.max(2, PROCESSORS / 2);
    // A row takes about half a microsecond. A read waits for at most four times its own work of each other read.
    private static final List<ReadLanes.Size> LANES = List.of(
            new ReadLanes.Size(SHORT_READS, 10_000),
            new ReadLanes.Size(LONGER_READS, 40_000),
            new ReadLanes.Size(LONGER_READS, 160_000),
            new ReadLanes.Size(LONGER_READS, 640_000),
            new ReadLanes.Size(LONGER_READS, 2_500_000),
            new ReadLanes.Size(LONGER_READS, Long.MAX_VALUE));
    private static final int PAUSED_READS = 32;

    private final ThreadPoolExecutor readers;
    private final EventLoop ticks;
    private final MemberServices services;
    private final JobStatus status;

    RunningServices(
            MemberView member,
            V3Settings settings,
            V3Policy policy,
            Scheduler scheduler,
            MemoryPool memory,
            MeterRegistry meters) {
        // After the shutdown, a late read runs in its caller, so that its client gets a response.
        readers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.MINUTES,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name("v3 reader ", 1).daemon().factory(),
                (task, _) -> task.run());
        ReadLanes lanes = new ReadLanes(LANES, PAUSED_READS, readers);
        services = new MemberServices(
                new V3Context(member, member.v3(), settings, scheduler, lanes, memory, meters), policy);
        status = member.conditions().add(BackgroundJob.V3_SERVICES);
        ticks = scheduler.newLoop("v3 timers", fault -> LOG.error("the v3 timers have stopped", fault));
        ticks.repeat(this::tick, TICK);
        ticks.start();
    }

    V3Dispatcher dispatcher() {
        return services.dispatcher();
    }

    void close() {
        ticks.stop();
        services.close();
        readers.shutdown();
    }

    private void tick() {
        try {
            services.tick();
            status.succeeded();
        } catch (RuntimeException e) {
            LOG.error("a v3 timer failed", e);
            status.failedSeverely(
                    "a v3 timer keeps failing, so leases may not expire: "
                            + e.getClass().getSimpleName(),
                    "restart the member, and report the stack trace in its log");
        }
    }
}

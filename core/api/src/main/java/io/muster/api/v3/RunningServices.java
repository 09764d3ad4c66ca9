package io.muster.api.v3;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Policy;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// [MemberServices] on the threads of this process.
final class RunningServices {
    private static final Logger LOG = LoggerFactory.getLogger(RunningServices.class);
    private static final Duration TICK = Duration.ofMillis(100);

    // More than processors, because a long range must not hold up all other reads.
    private static final int READERS = Math.max(8, 2 * Runtime.getRuntime().availableProcessors());

    private final ThreadPoolExecutor readers;
    private final EventLoop ticks;
    private final MemberServices services;

    RunningServices(
            MemberView member, V3Settings settings, V3Policy policy, Scheduler scheduler, MeterRegistry meters) {
        // After the shutdown, a late read runs in its caller, so that its client gets a response.
        readers = new ThreadPoolExecutor(
                READERS,
                READERS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("v3 reader ", 1).daemon().factory(),
                (task, _) -> task.run());
        readers.allowCoreThreadTimeOut(true);
        services = new MemberServices(new V3Context(member, member.v3(), settings, scheduler, readers, meters), policy);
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
        } catch (RuntimeException e) {
            LOG.error("a v3 timer failed", e);
        }
    }
}

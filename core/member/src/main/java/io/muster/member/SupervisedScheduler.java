package io.muster.member;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.ConditionList;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Makes the fault that ends any event loop a condition, so that no job can stop unnoticed.
record SupervisedScheduler(Scheduler scheduler, ConditionList conditions) implements Scheduler {
    @Override
    public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
        return scheduler.newLoop(name, fault -> {
            conditions.threadEnded(name, fault);
            onFault.accept(fault);
        });
    }

    @Override
    public long nanoTime() {
        return scheduler.nanoTime();
    }

    @Override
    public long random() {
        return scheduler.random();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        scheduler.after(delayNanos, task);
    }

    @Override
    public boolean await(CompletableFuture<?> result, Duration limit) {
        return scheduler.await(result, limit);
    }
}

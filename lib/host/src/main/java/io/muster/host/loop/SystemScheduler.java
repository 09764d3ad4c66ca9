package io.muster.host.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// The clock and the threads of this process.
final class SystemScheduler implements Scheduler {
    private final Consumer<Throwable> onAnyFault;

    SystemScheduler(Consumer<Throwable> onAnyFault) {
        this.onAnyFault = onAnyFault;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long random() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
        return new ThreadLoop(name, fault -> {
            onAnyFault.accept(fault);
            onFault.accept(fault);
        });
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS).execute(task);
    }

    @Override
    public boolean await(CompletableFuture<?> result, Duration limit) {
        try {
            result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

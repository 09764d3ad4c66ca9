package io.muster.bench.chaos;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Keeps writes to a file system waiting, by freezing it. Reads continue.
final class Stall implements AutoCloseable {
    private final String folder;
    private final CountDownLatch ending = new CountDownLatch(1);
    private final Thread thread;

    /// @param wait the interval at which waiting writes are let through
    Stall(String folder, Duration wait) {
        this.folder = folder;
        SystemCommand.run("fsfreeze", "--freeze", folder);
        this.thread = Thread.ofPlatform().daemon().start(() -> pulse(wait));
    }

    /// Lets writes to a file system continue, if it is frozen.
    static void thaw(String folder) {
        SystemCommand.succeeds("fsfreeze", "--unfreeze", folder);
    }

    @Override
    public void close() {
        ending.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thaw(folder);
        }
    }

    private void pulse(Duration wait) {
        try {
            while (!ending.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
                SystemCommand.run("sh", "-c", "fsfreeze --unfreeze \"$0\" && exec fsfreeze --freeze \"$0\"", folder);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

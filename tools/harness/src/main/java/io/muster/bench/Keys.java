package io.muster.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Keys that exist before a measurement. Their names are the numbers from 1.
///
/// @param folder the directory of the keys, for instance `/fill`
/// @param bytes the size of each value
public record Keys(String folder, int count, int bytes) {
    /// The keys that the scripts of [Wrk] overwrite and read.
    public static final Keys OF_WRK = new Keys("/bench", 10_000, 100);

    private static final int CLIENTS = 64;

    /// Writes all keys.
    ///
    /// @throws IllegalStateException when a write fails
    public void write(V2Client server) {
        String value = "x".repeat(bytes);
        AtomicInteger next = new AtomicInteger();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                running.add(clients.submit(() -> {
                    for (int key = next.incrementAndGet(); key <= count; key = next.incrementAndGet()) {
                        writeOne(server, folder + "/" + key, value);
                    }
                    return null;
                }));
            }
            for (Future<?> one : running) {
                one.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the keys could not be written: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the keys were written", e);
        }
    }

    private static void writeOne(V2Client server, String key, String value) throws IOException {
        V2Client.Reply reply = server.set(key, value);
        if (!reply.ok()) {
            throw new IllegalStateException(key + " was answered with " + reply);
        }
    }
}

package io.muster.dist;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Mutual exclusion between the test JVMs of a run, so that only one builds what all of them use.
final class ForkLock {
    /// A file lock belongs to the process, so its threads need a lock of their own.
    private static final Map<String, Object> MONITORS = new ConcurrentHashMap<>();

    private ForkLock() {}

    interface Action {
        void run() throws IOException;
    }

    static void holding(String name, Action action) {
        synchronized (MONITORS.computeIfAbsent(name, _ -> new Object())) {
            try {
                Path file = Files.createDirectories(Path.of("target", "locks")).resolve(name);
                try (FileChannel channel = FileChannel.open(file, CREATE, WRITE);
                        FileLock _ = channel.lock()) {
                    action.run();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(name, e);
            }
        }
    }
}

package io.muster.bench.v3;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/// Detects stalls of a whole disk by timing the fsyncs of a small file.
final class FsyncProbe {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private FsyncProbe() {}

    static CompletableFuture<Timeline> until(Future<?> end, Path file) {
        return CompletableFuture.supplyAsync(
                () -> measure(end, file), Thread.ofPlatform().daemon()::start);
    }

    private static Timeline measure(Future<?> end, Path file) {
        Timeline fsyncs = new Timeline();
        try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
            while (!end.isDone()) {
                long start = System.nanoTime();
                channel.write(ByteBuffer.allocate(512), 0);
                channel.force(false);
                fsyncs.add(start, System.nanoTime());
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        return fsyncs;
    }
}

package io.muster.backup.restore;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.LogPart;
import io.muster.backup.format.Timeline;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Reads changes in order, several ahead, because a day has thousands of small objects.
final class Downloads implements AutoCloseable {
    private static final int MAX_OBJECTS = 16;
    private static final long MAX_BYTES = 8 << 20;

    private final Timeline timeline;
    private final List<Changes> objects;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final Queue<Future<LogPart>> ahead = new ArrayDeque<>();
    private long aheadBytes;
    private int taken;

    Downloads(Timeline timeline, List<Changes> objects) {
        this.timeline = timeline;
        this.objects = objects;
    }

    /// The content of the next object. After a failure, the one after it is next.
    LogPart next() throws IOException, InterruptedException {
        while (taken + ahead.size() < objects.size() && ahead.size() < MAX_OBJECTS && aheadBytes < MAX_BYTES) {
            Changes object = objects.get(taken + ahead.size());
            ahead.add(threads.submit(() -> timeline.read(object)));
            aheadBytes += object.size();
        }
        aheadBytes -= objects.get(taken++).size();
        try {
            return ahead.remove().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(Reason.of(e.getCause()), e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

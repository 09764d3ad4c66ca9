package io.muster.backup.upload;

import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LineageReader;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Reads the lineage on a thread of its own, so that a long listing delays no upload. For the uploader's thread, which
/// may use the reader itself after a read has returned.
final class LineageReads {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final BackupSource source;
    private final LineageReader reader;
    private @Nullable Pending pending;
    private boolean outdated;

    private record Pending(BackupHost.Worker thread, CompletableFuture<BackupLineage> result) {}

    LineageReads(BackupSource source, LineageReader reader) {
        this.source = source;
        this.reader = reader;
    }

    /// Empty if the read takes long. It continues, and a later call returns its result.
    Optional<BackupLineage> poll() throws IOException, InterruptedException {
        Pending read = pending;
        if (read == null || (outdated && !read.thread.isAlive())) {
            read = begin();
        }
        if (!source.await(read.thread.ended(), source.settings().maxLag().dividedBy(4)) || outdated) {
            return Optional.empty();
        }
        pending = null;
        if (read.result.isCompletedExceptionally()) {
            Throwable fault = read.result.exceptionNow();
            throw fault instanceof IOException cause ? cause : new IOException(Reason.of(fault), fault);
        }
        return Optional.of(read.result.join());
    }

    /// Reads the present lineage, however long that takes.
    BackupLineage read() throws IOException {
        try {
            while (pending != null && pending.thread.isAlive()) {
                var _ = source.await(pending.thread.ended(), POLL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the member is stopping");
        }
        pending = null;
        return reader.read();
    }

    /// Whether a [#poll] has left a read running.
    boolean isPending() {
        return pending != null;
    }

    /// Makes [#poll] return only a read that begins after this call.
    void discardPending() {
        outdated = true;
    }

    private Pending begin() {
        var result = new CompletableFuture<BackupLineage>();
        BackupHost.Worker thread = source.host().start("backup-lineage", () -> {
            try {
                result.complete(reader.read());
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            } finally {
                result.completeExceptionally(new IOException("the listing has ended unexpectedly"));
            }
        });
        outdated = false;
        pending = new Pending(thread, result);
        return pending;
    }
}

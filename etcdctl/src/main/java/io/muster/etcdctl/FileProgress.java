package io.muster.etcdctl;

import io.muster.etcdctl.v3.GoText;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Reports the progress of a long download or read of a file. Short work prints nothing.
final class FileProgress {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final String name;
    private final Consumer<String> lines;
    private final LongSupplier nanoTime;
    private long reportedAt;

    FileProgress(String name, Terminal terminal) {
        this(name, terminal::printError, System::nanoTime);
    }

    FileProgress(String name, Consumer<String> lines, LongSupplier nanoTime) {
        this.name = name;
        this.lines = lines;
        this.nanoTime = nanoTime;
        this.reportedAt = nanoTime.getAsLong();
    }

    void received(long bytes) {
        if (isDue()) {
            lines.accept(name + ": received " + GoText.size(bytes));
        }
    }

    void reading(long position, long length) {
        at("reading", position, length);
    }

    /// @param total 0 if it is unknown
    void at(String step, long done, long total) {
        if (isDue()) {
            lines.accept(
                    name + ": " + step + " at " + GoText.size(done) + (total > 0 ? " of " + GoText.size(total) : ""));
        }
    }

    private boolean isDue() {
        long now = nanoTime.getAsLong();
        if (now - reportedAt < INTERVAL_NANOS) {
            return false;
        }
        reportedAt = now;
        return true;
    }
}

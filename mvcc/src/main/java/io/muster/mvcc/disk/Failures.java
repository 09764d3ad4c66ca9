package io.muster.mvcc.disk;

import io.muster.mvcc.backend.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The exceptions of the backend, with messages for the operator.
final class Failures {
    private static final String RESTORE = "replace this member with a new one, or restore a backup";
    private static final String CHECK = "check the disk and the permissions, and that no other process uses it";

    private Failures() {}

    static IllegalStateException closed() {
        return new IllegalStateException("the v3 store is closed");
    }

    static RuntimeException of(Path directory, RocksDBException e) {
        Status status = e.getStatus();
        String reason = String.valueOf(e.getMessage());
        if (status == null) {
            return unusable(directory, reason, CHECK, e);
        }
        if (status.getSubCode() == Status.SubCode.NoSpace || reason.contains("Compaction too large")) {
            return full(directory);
        }
        if (reason.contains("does not exist") || reason.contains("No such file")) {
            return damaged(directory, reason, e);
        }
        return switch (status.getCode()) {
            case ShutdownInProgress -> closed();
            case Corruption, NotFound -> damaged(directory, reason, e);
            case InvalidArgument, NotSupported -> unusable(directory, reason, "use the version that wrote it", e);
            default -> unusable(directory, reason, CHECK, e);
        };
    }

    /// Java has only the C library's text for the error, which depends on the locale, so this asks the file system.
    static UncheckedIOException of(Path directory, IOException e) {
        Path existing = directory.toAbsolutePath();
        while (existing.getParent() != null && !existing.toFile().exists()) {
            existing = existing.getParent();
        }
        if (e instanceof AccessDeniedException) {
            return unusable(directory, e.getMessage() + ": permission denied", CHECK, e);
        }
        String reason = String.valueOf(e.getMessage());
        return reason.contains("No space left") || existing.toFile().getUsableSpace() == 0
                ? full(directory)
                : unusable(directory, reason, CHECK, e);
    }

    private static DiskFullException full(Path directory) {
        return new DiskFullException("no space left for the v3 store in " + directory + "; free some disk space");
    }

    private static UncheckedIOException damaged(Path directory, String reason, Exception cause) {
        return failure("the v3 store in " + directory + " is damaged (" + reason + "); " + RESTORE, cause);
    }

    private static UncheckedIOException unusable(Path directory, String reason, String remedy, Exception cause) {
        return failure("cannot use the v3 store in " + directory + " (" + reason + "); " + remedy, cause);
    }

    private static UncheckedIOException failure(String message, Exception cause) {
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}

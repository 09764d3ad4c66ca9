package io.muster.mvcc.disk;

import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.DiskFullException;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The exceptions of the backend, with messages for the operator.
final class Failures {
    private static final long MIN_FREE_BYTES = 1 << 20;
    private static final String NO_SPACE = "No space left";
    private static final String CHECK = "check the disk and the permissions, and that no other process uses it";

    private Failures() {}

    static IllegalStateException closed() {
        return new BackendClosedException();
    }

    static RuntimeException of(Path directory, RocksDBException e) {
        Status status = e.getStatus();
        String reason = String.valueOf(e.getMessage());
        if (status == null) {
            return unusable(directory, reason, CHECK, e);
        }
        // RocksDB drops the subcode when it wraps an error.
        if (status.getSubCode() == Status.SubCode.NoSpace
                || reason.contains(NO_SPACE)
                || reason.contains("Compaction too large")) {
            return full(directory);
        }
        // A MANIFEST that has lost its end lacks the column families.
        if (reason.contains("does not exist")
                || reason.contains("No such file")
                || reason.contains("Column family not found")
                || isMediaError(reason)) {
            return damaged(directory, reason, e);
        }
        if (reason.contains("Too many open files")) {
            return unusable(directory, reason, "raise the file descriptor limit (ulimit -n)", e);
        }
        return switch (status.getCode()) {
            case ShutdownInProgress -> closed();
            case Corruption, NotFound -> damaged(directory, reason, e);
            case InvalidArgument, NotSupported -> unusable(directory, reason, "use the version that wrote it", e);
            default -> unusable(directory, reason, CHECK, e);
        };
    }

    static UncheckedIOException of(Path directory, IOException e) {
        if (e instanceof AccessDeniedException) {
            return unusable(directory, e.getMessage() + ": permission denied", CHECK, e);
        }
        String reason = String.valueOf(e.getMessage());
        if (isMediaError(reason)) {
            return damaged(directory, reason, e);
        }
        return reason.contains(NO_SPACE) || isFull(directory) ? full(directory) : unusable(directory, reason, CHECK, e);
    }

    /// The failure to read a table file that this version has already opened, so that its format cannot be the reason.
    static RuntimeException ofTable(Path file, RocksDBException e) {
        RuntimeException failure = of(directoryOf(file), e);
        boolean io = e.getStatus() == null || e.getStatus().getCode() == Status.Code.IOError;
        return io && !(failure instanceof DamagedStoreException)
                ? failure
                : damagedFile(file, "cannot be read: " + e.getMessage(), e);
    }

    /// EIO, and what file systems return for their own damaged structures: EUCLEAN and EBADMSG.
    static boolean isMediaError(String reason) {
        return reason.contains("Input/output error")
                || reason.contains("Structure needs cleaning")
                || reason.contains("Bad message");
    }

    static DamagedStoreException damagedFile(Path file, String problem, Exception cause) {
        return damaged(directoryOf(file), file.getFileName() + " " + problem, cause);
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    static UncheckedIOException missing(Path directory, Path file) {
        return damaged(directory, file.getFileName() + " is missing", new NoSuchFileException(file.toString()));
    }

    static UncheckedIOException truncated(Path directory, Path file) {
        return damaged(directory, file.getFileName() + " is truncated", new EOFException(file.toString()));
    }

    /// Each failed attempt to open a database leaves files, so it is not made without some free space.
    static void requireSpace(Path directory) {
        if (isFull(directory)) {
            throw full(directory);
        }
    }

    private static boolean isFull(Path directory) {
        File file = directory.toFile();
        return file.getTotalSpace() > 0 && file.getUsableSpace() < MIN_FREE_BYTES;
    }

    private static DiskFullException full(Path directory) {
        return new DiskFullException("no space left for the v3 store in " + directory + "; free some disk space");
    }

    private static DamagedStoreException damaged(Path directory, String reason, Exception cause) {
        return new DamagedStoreException(
                "the v3 store in " + directory + " is damaged (" + reason + ")" + DamagedStoreException.REMEDY, cause);
    }

    private static UncheckedIOException unusable(Path directory, String reason, String remedy, Exception cause) {
        return failure("cannot use the v3 store in " + directory + " (" + reason + "); " + remedy, cause);
    }

    private static UncheckedIOException failure(String message, Exception cause) {
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}

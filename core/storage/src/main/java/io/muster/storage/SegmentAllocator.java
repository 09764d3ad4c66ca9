package io.muster.storage;

import io.muster.common.os.Reason;
import io.muster.storage.Disk.OpenFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The allocation of the next log segment in the background. So the thread that writes the log seldom waits
/// for it, and learns of a full disk in time. For that thread only.
final class SegmentAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentAllocator.class);

    private static final String NAME = "next.tmp";

    private final Path directory;
    private final Path file;
    private final Disk disk;
    private @Nullable FutureTask<@Nullable OpenFile> preparing;
    private @Nullable OpenFile prepared;

    SegmentAllocator(Path directory, Disk disk) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
        this.disk = disk;
    }

    /// Removes a segment that was prepared before a crash.
    void removeLeftOver() throws IOException {
        if (disk.list(directory).contains(NAME)) {
            disk.delete(file);
        }
    }

    /// Starts to create a segment of this size, unless one exists or is being created.
    void prepare(int size) {
        if (prepared == null && preparing == null) {
            preparing = new FutureTask<>(() -> make(size));
            disk.inBackground(preparing);
        }
    }

    /// Makes sure that a segment of at least this size exists.
    ///
    /// @return false when it does not fit on the disk
    boolean ensure(int size) throws IOException {
        awaitPrepared();
        OpenFile made = prepared;
        if (made != null && made.size() < size) {
            made.close();
            prepared = null;
        }
        if (prepared == null) {
            prepared = make(size);
        }
        return prepared != null;
    }

    /// Returns the next segment, of at least `size` bytes, under its final name, which is durable.
    ///
    /// @throws OutOfSpace when it does not fit on the disk
    OpenFile take(Path path, int size) throws IOException {
        if (!ensure(size)) {
            throw new OutOfSpace(path, size, disk.usableSpace(directory));
        }
        OpenFile made = prepared;
        prepared = null;
        if (made != null) {
            // Opened again, so that exceptions contain the file's new name.
            made.close();
        }
        disk.rename(file, path);
        disk.forceDirectory(directory);
        return disk.open(path);
    }

    /// Closes the prepared segment.
    void close() {
        try {
            awaitPrepared();
            OpenFile made = prepared;
            if (made != null) {
                made.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the unused segment {}", file, e);
        }
    }

    // Null when it does not fit. The free space is checked first, so that frequent calls do not fill the disk
    // each time.
    private @Nullable OpenFile make(int size) throws IOException {
        if (disk.usableSpace(directory) < size) {
            return null;
        }
        try {
            OpenFile made = disk.create(file, size);
            made.force();
            return made;
        } catch (IOException e) {
            IOException fault = OutOfSpace.orOther(e, disk, file, size);
            if (!(fault instanceof OutOfSpace)) {
                throw fault;
            }
            disk.delete(file);
            return null;
        }
    }

    private void awaitPrepared() throws IOException {
        FutureTask<@Nullable OpenFile> task = preparing;
        preparing = null;
        if (task == null) {
            return;
        }
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    prepared = task.get();
                    return;
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw new IOException("cannot allocate " + file + ": " + Reason.of(e.getCause()), e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

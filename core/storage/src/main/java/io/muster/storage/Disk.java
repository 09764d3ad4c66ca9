package io.muster.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The file system as the log uses it. Tests replace it with one that crashes or fails on demand.
///
/// A call that throws leaves the file in an unknown state and must not be repeated.
public interface Disk {
    /// The most bytes that may wait unforced in the system's memory. On many file systems, the log's next
    /// force would have to wait for all of them.
    int UNFORCED_MAX = 4 << 20;

    /// The most bytes of a snapshot that may wait unforced.
    default int unforcedMax() {
        return UNFORCED_MAX;
    }

    /// The names of the files in a directory, sorted.
    List<String> list(Path directory) throws IOException;

    /// The number of bytes that can still be allocated for files in a directory.
    long usableSpace(Path directory) throws IOException;

    /// Opens an existing file for reading and writing.
    OpenFile open(Path file) throws IOException;

    /// Creates a file of `size` zeros with allocated blocks, replacing an existing one. Not durable by
    /// itself.
    OpenFile create(Path file, long size) throws IOException;

    /// Renames a file within its directory, replacing an existing one. Durable after [#forceDirectory].
    void rename(Path from, Path to) throws IOException;

    /// Removes a file. Durable after [#forceDirectory].
    void delete(Path file) throws IOException;

    /// Returns once the names in a directory are durable.
    void forceDirectory(Path directory) throws IOException;

    /// Runs a task that works on files and takes long, beside the caller.
    void inBackground(Runnable task);

    /// An open file, used by one thread at a time.
    interface OpenFile extends Closeable {
        long size() throws IOException;

        /// Fills `into` up to its limit with the bytes from `position` on.
        void read(ByteBuffer into, long position) throws IOException;

        /// Writes all of `from` at `position`. Durable after [#force].
        void write(ByteBuffer from, long position) throws IOException;

        /// Sets everything from `position` on to zero and keeps the size. Durable after [#force].
        void clearFrom(long position) throws IOException;

        /// Returns once all written bytes are durable.
        void force() throws IOException;
    }
}

package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/// The failure to fit a file on the disk. It only concerns a file that nothing depends on yet; its remains
/// are worthless.
public final class OutOfSpace extends IOException {
    private static final long serialVersionUID = 1L;

    // Less than this counts as no space, because file systems keep a little for themselves.
    private static final long NONE = 64 << 10;

    OutOfSpace(Path file, long needed, long usable) {
        super(file + " does not fit: it takes " + needed + " bytes, and " + usable + " are free");
    }

    /// @param cause the fault of a write that changed nothing
    public OutOfSpace(RuntimeException cause) {
        super(cause.getMessage(), cause);
    }

    /// Converts an exception from writing a new file, if its cause is a full disk. The system's message
    /// depends on the operator's language.
    ///
    /// @param needed the number of bytes that were still to be written
    static IOException orOther(IOException fault, Disk disk, Path file, long needed) throws IOException {
        long usable =
                disk.usableSpace(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        return usable < Math.max(needed, NONE) ? new OutOfSpace(file, needed, usable) : fault;
    }
}

package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// The failure to fit a file on the disk. It only concerns a file that nothing depends on yet; its remains
/// are worthless.
public final class OutOfSpace extends IOException {
    private static final long serialVersionUID = 1L;

    // Less than this counts as no space, because file systems keep a little for themselves.
    private static final long NONE = 64 << 10;
    private static final List<String> MESSAGES = List.of("No space left on device", "Disk quota exceeded");

    OutOfSpace(Path file, long needed, long usable) {
        super(file + " does not fit: it takes " + needed + " bytes, and " + usable + " are free");
    }

    /// @param cause the fault of a write that changed nothing
    public OutOfSpace(Exception cause) {
        super(cause.getMessage(), cause);
    }

    /// Converts an exception from writing a new file, if its cause is a full disk. Neither sign is enough alone:
    /// the system's message depends on the operator's language, and another writer may have freed space since.
    ///
    /// @param needed the number of bytes that were still to be written
    static IOException orOther(IOException fault, Disk disk, Path file, long needed) throws IOException {
        long usable =
                disk.usableSpace(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        if (usable < Math.max(needed, NONE)) {
            return new OutOfSpace(file, needed, usable);
        }
        String message = String.valueOf(fault.getMessage());
        return MESSAGES.stream().anyMatch(message::endsWith) ? new OutOfSpace(fault) : fault;
    }
}

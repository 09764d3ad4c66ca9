package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Empty files in the WAL's directory, one for each segment whose successor has durable records. Without them, a WAL
/// that has lost its newest segment would look complete.
///
/// A name has the end of its segment, so a mark that an earlier WAL has left in the directory matches nothing.
record ClosedMarks(Path directory, Disk disk) {
    private static final Logger LOG = LoggerFactory.getLogger(ClosedMarks.class);

    private static final String INFIX = ".closed-at-";

    /// Whether a segment that ends here has had a successor.
    boolean has(Path segment, int end) throws IOException {
        return disk.list(directory).contains(nameOf(segment, end));
    }

    /// Durably marks a segment, and removes the marks of those that are gone.
    void add(Path segment, int end) throws IOException {
        List<String> names = disk.list(directory);
        Path mark = directory.resolve(nameOf(segment, end));
        if (names.contains(nameOf(segment, end))) {
            return;
        }
        for (String name : names) {
            if (name.contains(INFIX) && !names.contains(name.substring(0, name.indexOf(INFIX)) + ".log")) {
                disk.delete(directory.resolve(name));
            }
        }
        try {
            disk.create(mark, 0).close();
        } catch (IOException e) {
            if (!(OutOfSpace.orOther(e, disk, mark, 1) instanceof OutOfSpace)) {
                throw e;
            }
            LOG.warn("no space for {}, so a loss of the next segment would not be noticed", mark);
        }
        disk.forceDirectory(directory);
    }

    /// Call before the segments are copied, so that each mark's successor is among them.
    void copyTo(Path other) throws IOException {
        FilePermissions.makeDirectory(other);
        for (String name : disk.list(directory)) {
            if (name.contains(INFIX)) {
                disk.create(other.resolve(name), 0).close();
            }
        }
    }

    /// Removes all marks, before a new WAL begins.
    void clear() throws IOException {
        for (String name : disk.list(directory)) {
            if (name.contains(INFIX)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    private static String nameOf(Path segment, int end) {
        return String.valueOf(segment.getFileName()).replace(".log", INFIX + end);
    }
}

package io.muster.host.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.muster.common.os.CLibrary;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The locks that other programs hold on files. There are two kinds, which do not know of each other: those of
/// fcntl(2), which are Java's, and those of flock(2).
public final class FileLocks {
    private static final int O_RDONLY = 0;
    private static final int LOCK_SH = 1;
    private static final int LOCK_NB = 4;
    private static final int LOCK_UN = 8;

    private FileLocks() {}

    /// Whether somebody has locked the file for himself.
    public static boolean isLocked(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null || isFlocked(file);
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    private static boolean isFlocked(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) CLibrary.function("open", JAVA_INT, ADDRESS, JAVA_INT)
                    .invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
            if (descriptor < 0) {
                return false;
            }
            // Where a file system has no such locks, releasing one fails, too.
            boolean isHeld = flock(descriptor, LOCK_SH | LOCK_NB) != 0 && flock(descriptor, LOCK_UN) == 0;
            int _ = (int) CLibrary.function("close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
            return isHeld;
        } catch (Throwable e) {
            throw new IllegalStateException("the C library cannot be called", e);
        }
    }

    private static int flock(int descriptor, int operation) throws Throwable {
        return (int) CLibrary.function("flock", JAVA_INT, JAVA_INT, JAVA_INT).invokeExact(descriptor, operation);
    }
}

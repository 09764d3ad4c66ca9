package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The free space on the disks of a member. One thread measures it; any thread may read it.
public final class FreeSpace {
    // After a shortage, a tenth more than the wanted space must be free. Otherwise the state could change at
    // every measurement.
    private static final int MORE_PART = 10;

    private final Disk disk;
    private final List<Path> directories;
    private volatile long bytes = Long.MAX_VALUE;
    private volatile boolean isShort;

    FreeSpace(Disk disk, List<Path> directories) {
        this.disk = disk;
        this.directories = List.copyOf(directories);
    }

    /// Measures the free space.
    ///
    /// @param wantedBytes the space that should be free in each place
    public void look(long wantedBytes) throws IOException {
        bytes = measure();
        long enough = isShort ? wantedBytes + wantedBytes / MORE_PART : wantedBytes;
        isShort = bytes < enough;
    }

    /// The free bytes on the disk with the least free space.
    public long measure() throws IOException {
        long least = Long.MAX_VALUE;
        for (Path directory : directories) {
            least = Math.min(least, disk.usableSpace(directory));
        }
        return least;
    }

    /// The free bytes at the last measurement.
    public long bytes() {
        return bytes;
    }

    /// Whether too little space was free at the last measurement.
    public boolean isShort() {
        return isShort;
    }
}

package io.muster.storage;

import java.util.List;

/// The number of old files to keep. Files that a recovery from the two newest snapshots needs are always
/// kept.
///
/// @param snapshots the most snapshots, 0 for all; fewer than two count as two
/// @param segments the most log segments, including those in use; 0 for all
/// @param backupBytes the most bytes of the log that are kept for a continuous backup; 0 without one
public record Retention(int snapshots, int segments, long backupBytes) {
    /// Recovery must not depend on a single file.
    static final int SNAPSHOTS_MIN = 2;

    /// The most bytes in snapshots that no recovery needs, unless all are kept. Five copies of a large state
    /// would fill the disk.
    static final long SPARE_BYTES_MAX = 1L << 30;

    /// The most bytes of the log that wait for a backup target.
    public static final long BACKUP_BYTES = 1L << 30;

    /// The same as in etcd.
    public static final Retention DEFAULT = new Retention(5, 5);

    public Retention {
        if (snapshots < 0 || segments < 0) {
            throw new IllegalArgumentException("cannot keep " + snapshots + " snapshots and " + segments + " segments");
        }
    }

    public Retention(int snapshots, int segments) {
        this(snapshots, segments, 0);
    }

    /// The same for a member with a continuous backup.
    public Retention withBackup() {
        return new Retention(snapshots, segments, BACKUP_BYTES);
    }

    /// The retention while space is short: the minimum, unless all files should be kept.
    Retention whenShort() {
        return new Retention(Math.min(snapshots, SNAPSHOTS_MIN), Math.min(segments, 1));
    }

    /// How many of the newest snapshots to keep.
    ///
    /// @param sizes the sizes of all snapshots, newest first
    int snapshotsToKeep(List<Long> sizes) {
        if (snapshots == 0) {
            return sizes.size();
        }
        int count = Math.min(SNAPSHOTS_MIN, sizes.size());
        long spare = 0;
        while (count < Math.min(snapshots, sizes.size()) && spare + sizes.get(count) <= SPARE_BYTES_MAX) {
            spare += sizes.get(count++);
        }
        return count;
    }

    boolean isTooManySegments(int count) {
        return segments > 0 && count > segments;
    }
}

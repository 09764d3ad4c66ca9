package io.muster.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The failure to start a member from a data directory. Its message is one line for the operator: the
/// problem, the place and the remedy.
public sealed class UnusableDataDir extends RuntimeException permits DamagedData {
    /// The second remedy for a damaged WAL, after restoring it.
    static final String OR_REJOIN =
            "; or, if other members have the data, start this one with --join and empty data and WAL directories";

    private static final long serialVersionUID = 1L;

    public UnusableDataDir(String message) {
        super(message);
    }

    public UnusableDataDir(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /// The v3 store does not belong to the member's log.
    public static DamagedData ofV3(Path store, String fault) {
        return new DamagedData(
                "the v3 store in " + store + " " + fault,
                ". Put back the directory that belongs to this log, or start the member with --join and"
                        + " an empty data directory. If no other member has the data, restore a backup",
                null);
    }
}

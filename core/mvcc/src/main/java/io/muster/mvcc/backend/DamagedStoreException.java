package io.muster.mvcc.backend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A file of the store is missing or fails its checksum. The message names the directory and the remedy.
public final class DamagedStoreException extends UncheckedIOException {
    /// The end of the message.
    public static final String REMEDY =
            "; replace this member with a new one, or restore a backup. If it has the last copy, stop it and run etcdctl recover --salvage";

    public DamagedStoreException(String message, Exception cause) {
        this(new Damage(message, cause));
    }

    private DamagedStoreException(Damage damage) {
        super(damage.getMessage(), damage);
    }

    /// For rows that pass their checksums, but are malformed or contradict each other.
    public static DamagedStoreException ofRows(String problem, @Nullable Exception cause) {
        return new DamagedStoreException(new Damage("the v3 store is damaged (" + problem + ")" + REMEDY, cause));
    }

    /// The message without the remedy.
    public String finding() {
        return String.valueOf(getMessage()).replace(REMEDY, "");
    }

    /// The damage behind a fault, even if a stream has unwrapped and wrapped it again.
    public static Optional<DamagedStoreException> behind(Throwable fault) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof Damage damage) {
                return Optional.of(new DamagedStoreException(damage));
            }
        }
        return Optional.empty();
    }

    private static final class Damage extends IOException {
        Damage(String message, @Nullable Exception cause) {
            super(message, cause);
        }
    }
}

package io.muster.mvcc.backend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/// A file of the store is missing or fails its checksum. The message names the directory and the remedy.
public final class DamagedStoreException extends UncheckedIOException {
    public DamagedStoreException(String message, Exception cause) {
        this(new Damage(message, cause));
    }

    private DamagedStoreException(Damage damage) {
        super(damage.getMessage(), damage);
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
        Damage(String message, Exception cause) {
            super(message, cause);
        }
    }
}

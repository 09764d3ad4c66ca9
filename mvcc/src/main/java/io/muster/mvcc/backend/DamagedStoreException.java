package io.muster.mvcc.backend;

import java.io.IOException;
import java.io.UncheckedIOException;

/// A file of the store is missing or fails its checksum. The message names the directory and the remedy.
public final class DamagedStoreException extends UncheckedIOException {
    public DamagedStoreException(String message, Exception cause) {
        super(message, new IOException(message, cause));
    }
}

package io.muster.mvcc.api;

import org.jspecify.annotations.Nullable;

/// The memory that one response may take.
@FunctionalInterface
public interface ResponseMemory {
    ResponseMemory UNLIMITED = _ -> null;

    /// Adds bytes to the response.
    ///
    /// @return the error for the client if they do not fit
    @Nullable
    V3Error grow(long bytes);
}

package io.muster.mvcc.api;

import org.jspecify.annotations.Nullable;

/// The memory that one response may take.
@FunctionalInterface
public interface ResponseMemory {
    ResponseMemory UNLIMITED = _ -> null;

    /// There is no room at present. The caller then streams the response or waits, so no client gets this error.
    V3Error FULL = new V3Error(V3Error.Code.INTERNAL, "etcdserver: no memory for the response");

    /// Adds bytes to the response.
    ///
    /// @return the error for the client if they do not fit
    @Nullable
    V3Error grow(long bytes);
}

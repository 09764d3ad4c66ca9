package io.muster.api.v3.call;

import io.muster.mvcc.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Runs the reads of responses that are being sent.
@FunctionalInterface
public interface PartReader {
    /// Runs a read on a thread that may wait for the disk. It may be abandoned and run again. The future never
    /// completes exceptionally.
    <T> CompletableFuture<Result<T>> readPart(Supplier<Result<T>> read);
}

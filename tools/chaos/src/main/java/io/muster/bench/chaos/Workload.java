package io.muster.bench.chaos;

import java.util.function.BooleanSupplier;

/// A part of the load: clients that repeat one kind of operation until they are stopped.
@FunctionalInterface
interface Workload {
    /// Works on the calling thread.
    void work(BooleanSupplier ending) throws InterruptedException;
}

package io.muster.mvcc.api;

import org.jspecify.annotations.Nullable;

/// The remaining elements of a repeated field that is not in memory. This is only a position in a view: it holds no
/// cursor, and every read gives the same part, so a transport may drop a part while its client stalls.
public interface Parts {
    /// A part ends with the element that reaches this size on the heap.
    int BYTES = 256 << 10;

    /// A part, and the position after it.
    ///
    /// @param part may be empty
    /// @param rest null after the last part
    record Next(Part part, @Nullable Parts rest) {}

    /// Reads one part, which may wait for the disk.
    ///
    /// @param memory is asked for the heap of the part before its values are loaded; its error is returned
    Result<Next> read(ResponseMemory memory);

    /// About the heap that this position takes, besides a few objects.
    default long heapBytes() {
        return 0;
    }
}

package io.muster.keyspace.wire;

/// A source of bytes, piece by piece. Its exceptions pass to the caller unchanged.
@FunctionalInterface
public interface ByteSource {
    /// Writes at least one and at most `room` bytes at `offset`.
    ///
    /// @return their number; less than one at the end
    int give(byte[] into, int offset, int room);
}

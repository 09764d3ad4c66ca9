package io.muster.common.bytes;

/// A receiver of bytes, piece by piece. Its exceptions pass to the caller unchanged.
@FunctionalInterface
public interface ByteSink {
    /// Receives `count` bytes from `offset` on, which are valid during the call only.
    void take(byte[] bytes, int offset, int count);
}

package io.muster.keyspace.wire;

import java.util.zip.CRC32C;

/// A sink that passes bytes on and computes a checksum of selected ones.
final class SummedSink implements ByteSink {
    private final ByteSink to;
    private final CRC32C sum = new CRC32C();
    private boolean counting = true;

    SummedSink(ByteSink to) {
        this.to = to;
    }

    @Override
    public void take(byte[] bytes, int offset, int count) {
        if (counting) {
            sum.update(bytes, offset, count);
        }
        to.take(bytes, offset, count);
    }

    /// Sets whether the following bytes are part of the checksum.
    void setCounting(boolean counts) {
        counting = counts;
    }

    int sum() {
        return (int) sum.getValue();
    }
}

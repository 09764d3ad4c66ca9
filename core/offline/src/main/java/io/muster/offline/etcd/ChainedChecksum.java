package io.muster.offline.etcd;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The checksum of a log, which goes on from record to record and from file to file. Older files may be gone, so
/// it can begin with any value.
final class ChainedChecksum {
    private static final int POLYNOMIAL = 0x82F63B78;

    private final CRC32C sum = new CRC32C();

    /// Continues from a value, as if the bytes before had been added.
    void continueFrom(int value) {
        sum.reset();
        // The JDK's checksum always begins at 0. But for each value there are four bytes that lead to it.
        int state = ~value;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            state = state < 0 ? ((state ^ POLYNOMIAL) << 1) | 1 : state << 1;
        }
        int bytes = ~state;
        sum.update(new byte[] {(byte) bytes, (byte) (bytes >>> 8), (byte) (bytes >>> 16), (byte) (bytes >>> 24)});
    }

    void add(ByteBuffer bytes) {
        sum.update(bytes);
    }

    int value() {
        return (int) sum.getValue();
    }
}

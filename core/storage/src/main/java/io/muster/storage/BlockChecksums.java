package io.muster.storage;

import java.util.Arrays;
import java.util.zip.CRC32C;

/// The checksums of a file's content, for the whole and for each block. Any part can then be checked whenever
/// it is read, because stored data can decay. They take four bytes of memory per block.
final class BlockChecksums {
    static final int BLOCK = 1 << 16;

    private final CRC32C whole = new CRC32C();
    private final CRC32C block = new CRC32C();
    private int[] sums = new int[16];
    private int full;
    private int inBlock;

    /// Adds the next bytes of the content.
    void update(byte[] bytes, int offset, int count) {
        whole.update(bytes, offset, count);
        int done = 0;
        while (done < count) {
            int now = Math.min(count - done, BLOCK - inBlock);
            block.update(bytes, offset + done, now);
            done += now;
            inBlock += now;
            if (inBlock == BLOCK) {
                endBlock();
            }
        }
    }

    private void endBlock() {
        if (full == sums.length) {
            sums = Arrays.copyOf(sums, 2 * full);
        }
        sums[full++] = (int) block.getValue();
        block.reset();
        inBlock = 0;
    }

    /// The checksum of all bytes so far.
    int whole() {
        return (int) whole.getValue();
    }

    /// The offset of the first block that has changed; -1 when none has.
    ///
    /// @param from the offset in the content at which `bytes` begin, which is that of a block
    /// @param count the number of bytes to check: whole blocks, or up to the content's end
    long firstDifference(long from, byte[] bytes, int count) {
        CRC32C now = new CRC32C();
        for (int at = 0; at < count; at += BLOCK) {
            now.reset();
            now.update(bytes, at, Math.min(BLOCK, count - at));
            int number = Math.toIntExact((from + at) / BLOCK);
            // the last block need not be full
            int then = number < full ? sums[number] : (int) block.getValue();
            if ((int) now.getValue() != then) {
                return from + at;
            }
        }
        return -1;
    }
}

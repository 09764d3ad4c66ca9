package io.muster.bench.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Damage that was done to a file.
///
/// @param left the bytes that it left at the offset; zeros for missing ones
record Damage(Path file, Harm harm, int offset, ByteBuffer left) {
    private static final int BLOCK = 4096;
    // Enough bytes to tell the damaged place from a new file with the same name.
    private static final int CONTEXT = 64;

    /// What happens to a byte.
    enum Harm {
        FLIPPED_BIT,
        ZEROED_BLOCK,
        /// The file ends before the byte's block.
        MISSING_BLOCKS
    }

    /// Damages the last byte up to `position` that is not zero. Zeros may be padding, which nothing checks.
    ///
    /// @throws IOException if the file is gone, or has no such byte
    static Damage inflict(Path file, Harm harm, int position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            byte[] bytes = read(channel, 0, position + 1).array();
            int at = position;
            while (at >= 0 && bytes[at] == 0) {
                at--;
            }
            if (at < 0) {
                throw new IOException(file + " has only zeros up to offset " + position);
            }
            int block = at - at % BLOCK;
            int length = (int) Math.min(BLOCK, channel.size() - block);
            switch (harm) {
                case FLIPPED_BIT -> {
                    // A byte that becomes zero could look like the end of an unfinished write.
                    int bit = 1 << position % Byte.SIZE;
                    int flipped = Byte.toUnsignedInt(bytes[at]) == bit ? bit ^ (bit == 1 ? 2 : 1) : bytes[at] ^ bit;
                    channel.write(ByteBuffer.wrap(new byte[] {(byte) flipped}), at);
                }
                case ZEROED_BLOCK -> channel.write(ByteBuffer.allocate(length), block);
                case MISSING_BLOCKS -> channel.truncate(block);
            }
            channel.force(true);
            int from = Math.max(0, at - CONTEXT);
            return new Damage(file, harm, from, read(channel, from, at + 1 - from));
        }
    }

    /// Whether the file is still in its place, and still damaged.
    boolean persists() {
        try (FileChannel channel = FileChannel.open(file)) {
            return read(channel, offset, left.limit()).equals(left);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return harm + " in " + file + " at offset " + (offset + left.limit() - 1);
    }

    private static ByteBuffer read(FileChannel channel, int offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining() && channel.read(bytes, (long) offset + bytes.position()) >= 0) {
            // Missing bytes remain zero.
        }
        return bytes.clear();
    }
}

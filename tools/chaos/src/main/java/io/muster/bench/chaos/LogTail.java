package io.muster.bench.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// A torn tail for a stopped member's log, as a power failure may leave it. The first sectors of a record follow the
/// last valid one, and so all acknowledged data. Its other sectors are still zero.
///
/// A record begins with the length of its payload, a CRC32C of the rest, its type, and the offset of its batch.
/// Each has four bytes in big-endian order. Records are padded to a multiple of eight bytes.
final class LogTail {
    private static final int HEADER = 16;
    private static final int ENTRY_TYPE = 2 << 24;
    private static final int SECTOR = 512;
    private static final int PAYLOAD = 3 * SECTOR;

    private LogTail() {}

    /// Appends half a record to the newest segment in `wal`.
    ///
    /// @return whether there was room for it
    static boolean tear(Path wal) {
        Path segment = newest(wal);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            while (bytes.hasRemaining() && file.read(bytes) >= 0) {
                // The rest of the file is empty.
            }
            int end = end(bytes.flip());
            if (end + HEADER + PAYLOAD > bytes.limit()) {
                return false;
            }
            ByteBuffer half = ByteBuffer.allocate(2 * SECTOR - end % SECTOR)
                    .putInt(PAYLOAD)
                    .putInt(0x7e57)
                    .putInt(ENTRY_TYPE)
                    .putInt(end);
            while (half.hasRemaining()) {
                half.put((byte) half.position());
            }
            file.write(half.flip(), end);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot tear " + segment, e);
        }
    }

    /// Zeroes the WAL from the record that contains a text, as if that had never been written.
    static void dropFrom(Path wal, String text) {
        Path segment = newest(wal);
        try {
            byte[] bytes = Files.readAllBytes(segment);
            int found = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
            if (found < 0) {
                throw new IllegalStateException(segment + " does not contain " + text);
            }
            Arrays.fill(bytes, end(ByteBuffer.wrap(bytes, 0, found)), bytes.length, (byte) 0);
            Files.write(segment, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot change " + segment, e);
        }
    }

    /// The end of the last valid record.
    static int end(ByteBuffer segment) {
        int position = 0;
        while (isSound(segment, position)) {
            position += (HEADER + segment.getInt(position) + 7) & ~7;
        }
        return position;
    }

    private static boolean isSound(ByteBuffer segment, int position) {
        int room = segment.limit() - position - HEADER;
        if (room < 0) {
            return false;
        }
        int length = segment.getInt(position);
        if (length < 0 || length > room || segment.getInt(position + 8) == 0) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(segment.slice(position, 4));
        crc.update(segment.slice(position + 8, HEADER - 8 + length));
        return segment.getInt(position + 4) == (int) crc.getValue();
    }

    private static Path newest(Path wal) {
        try (Stream<Path> files = Files.list(wal)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> new IllegalStateException("no log segment in " + wal));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

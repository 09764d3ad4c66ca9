package io.muster.offline.etcd;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The reader of log files. It has one record in memory at a time.
///
/// The last write before a crash may be incomplete. Like the original, this reader takes the log to end there,
/// but it changes no file.
///
/// It can also read the log of a running etcd, and go on when that has grown.
final class WalReader {
    /// A record of etcd 3 has zeros at its end, up to a multiple of eight bytes. Then the top bit of its length is
    /// set, and the bits below tell their number.
    private static final long LENGTH = (1L << 56) - 1;

    private static final int HEAD = Long.BYTES;
    private static final int SECTOR = 512;

    private final ChainedChecksum sum = new ChainedChecksum();
    private final Taker taker;
    private @Nullable End end;

    /// The receiver of the records.
    @FunctionalInterface
    interface Taker {
        void take(WalRecord record) throws IOException;
    }

    /// The end of a log.
    ///
    /// @param file the last file
    /// @param offset the first byte there that belongs to no record
    record End(Path file, long offset) {}

    /// What the end of a file may look like.
    private enum Tail {
        /// another file follows, so this one is complete
        WHOLE,
        /// the last write may be incomplete
        TORN,
        /// the last write may be going on
        GROWING
    }

    WalReader(Taker taker) {
        this.taker = taker;
    }

    /// Reads what has come since the last call.
    ///
    /// @param files files that follow each other, with the one where the last call ended
    /// @param isGrowing whether an etcd still writes. What is not sound at the end is then not there yet
    /// @throws Damage when a record is damaged or contradicts the ones before, or the files do not go on from the
    ///     last call
    End readOn(List<Path> files, boolean isGrowing) throws IOException {
        End before = end;
        int next = before == null ? 0 : files.indexOf(before.file());
        if (next < 0) {
            throw new Damage(files.getFirst(), "the log before it is missing");
        }
        for (Path file : files.subList(next, files.size())) {
            long from = before != null && file.equals(before.file()) ? before.offset() : 0;
            Tail tail = !file.equals(files.getLast()) ? Tail.WHOLE : isGrowing ? Tail.GROWING : Tail.TORN;
            end = new End(file, read(file, from, tail));
        }
        return end();
    }

    /// Where the last call ended.
    End end() {
        return Objects.requireNonNull(end, "nothing was read");
    }

    /// Whether a record ends there, judging by the lengths alone.
    static boolean hasRecordsUpTo(End end) throws IOException {
        long at = 0;
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(end.file()), 1 << 16))) {
            while (at < end.offset()) {
                long field = Long.reverseBytes(in.readLong());
                if (field == 0) {
                    return false;
                }
                long length = (field & LENGTH) + padding(field);
                in.skipNBytes(length);
                at += HEAD + length;
            }
        } catch (EOFException e) {
            return false;
        }
        return at == end.offset();
    }

    private static int padding(long field) {
        return field < 0 ? (int) (field >>> 56) & 7 : 0;
    }

    private long read(Path file, long from, Tail tail) throws IOException {
        long size = Files.size(file);
        long at = from;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            in.skipNBytes(from);
            while (size - at >= HEAD) {
                long field = Long.reverseBytes(in.readLong());
                if (field == 0) {
                    return at; // etcd 3 lays files down as zeros
                }
                long length = field & LENGTH;
                int padding = padding(field);
                if (length > Integer.MAX_VALUE - HEAD) {
                    if (tail == Tail.GROWING) {
                        return at;
                    }
                    throw new Damage(file, at, "a record of " + length + " bytes");
                }
                if (length + padding > size - at - HEAD) {
                    return endWithin(file, at, tail);
                }
                byte[] bytes = in.readNBytes((int) length);
                in.skipNBytes(padding);
                WalRecord record = parse(bytes);
                int before = sum.value();
                if (record == null || !isSound(record)) {
                    if (tail == Tail.GROWING || (tail == Tail.TORN && lacksSector(bytes, at + HEAD))) {
                        sum.continueFrom(before);
                        return at;
                    }
                    throw new Damage(file, at, "a record with a wrong checksum");
                }
                try {
                    taker.take(record);
                } catch (Damage e) {
                    throw e;
                } catch (IOException e) {
                    throw new Damage(file, at, String.valueOf(e.getMessage()));
                }
                at += HEAD + length + padding;
            }
        } catch (EOFException e) {
            // etcd 3 cuts the zeros off a file when it begins the next one
            return endWithin(file, at, tail);
        }
        return at == size ? at : endWithin(file, at, tail);
    }

    private static long endWithin(Path file, long at, Tail tail) throws Damage {
        if (tail != Tail.WHOLE) {
            return at;
        }
        throw new Damage(file, at, "a record beyond the end of the file");
    }

    private static @Nullable WalRecord parse(byte[] bytes) {
        try {
            return WalRecord.parse(bytes);
        } catch (IOException e) {
            return null;
        }
    }

    private boolean isSound(WalRecord record) {
        if (record.kind() == WalRecord.CHECKSUM) {
            boolean follows = sum.value() == 0 || sum.value() == record.checksum();
            sum.continueFrom(record.checksum());
            return follows;
        }
        sum.add(record.content().asReadOnlyByteBuffer());
        return sum.value() == record.checksum();
    }

    // A disk writes whole sectors. One of a new file that was not written is still zero.
    private static boolean lacksSector(byte[] bytes, long offset) {
        int start = 0;
        while (start < bytes.length) {
            int end = (int) Math.min(bytes.length, start + SECTOR - (offset + start) % SECTOR);
            if (isZero(bytes, start, end)) {
                return true;
            }
            start = end;
        }
        return false;
    }

    private static boolean isZero(byte[] bytes, int start, int end) {
        for (int i = start; i < end; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }
}

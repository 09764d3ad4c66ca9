package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteSlice;
import io.muster.common.bytes.Utf8;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The reader of [ByteWriter]'s output, from memory or piece by piece from a source. Invalid data causes a
/// [MalformedBytesException] that names the place.
final class ByteReader {
    private static final int PIECE = 1 << 16;

    private final String what;
    private final ByteSource source;
    private final long length;

    // The unread bytes from the source, from `at` to `end`.
    private byte[] bytes;
    private int at;
    private int end;

    // The number of bytes before those in `bytes`.
    private long before;
    private boolean dropsValues;

    /// @param what the name of the data, for messages
    ByteReader(String what, byte[] bytes) {
        this(what, bytes, 0);
    }

    /// @param start the start of the data in `bytes`
    ByteReader(String what, byte[] bytes, int start) {
        this.what = what;
        this.source = (_, _, _) -> -1;
        this.length = (long) bytes.length - start;
        this.bytes = bytes;
        this.at = start;
        this.end = bytes.length;
        this.before = -start;
    }

    /// @param length the number of bytes in the source
    ByteReader(String what, ByteSource source, long length) {
        this.what = what;
        this.source = source;
        this.length = length;
        this.bytes = new byte[PIECE];
    }

    /// Reads the version number at the start of each format, when several are known.
    int version(int oldest, int newest) {
        int version = octet();
        if (version < oldest || version > newest) {
            throw new MalformedBytesException("%s has format %d, this build reads %d: use the build that wrote it"
                    .formatted(what, version, newest));
        }
        return version;
    }

    int octet() {
        if (at == end) {
            gather(1);
        }
        return bytes[at++] & 0xFF;
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int octet = octet();
            value |= (long) (octet & 0x7F) << shift;
            if (octet < 0x80) {
                return value;
            }
        }
        throw malformed("has a number that is too long");
    }

    boolean flag() {
        int octet = octet();
        if (octet > 1) {
            throw malformed("has %d for a flag".formatted(octet));
        }
        return octet == 1;
    }

    String string() {
        int size = size();
        if (size > end - at) {
            gather(size);
        }
        String text = Utf8.decode(bytes, at, size);
        at += size;
        return text;
    }

    byte[] bytes() {
        int size = size();
        if (size > end - at) {
            gather(size);
        }
        at += size;
        return Arrays.copyOfRange(bytes, at - size, at);
    }

    /// Like [#bytes], without a copy. Only for a reader of an array.
    ByteSlice slice() {
        int size = size();
        at += size;
        return new ByteSlice(bytes, at - size, size);
    }

    /// Makes [#value] return empty strings.
    ByteReader withoutValues() {
        dropsValues = true;
        return this;
    }

    /// The value of a key.
    String value() {
        String value = string();
        return dropsValues ? "" : value;
    }

    Instant instant() {
        long seconds = signed();
        long nanos = number();
        try {
            return Instant.ofEpochSecond(seconds, nanos);
        } catch (DateTimeException | ArithmeticException e) {
            throw malformed("has a moment out of range");
        }
    }

    @Nullable
    Instant optionalInstant() {
        return flag() ? instant() : null;
    }

    long signed() {
        long value = number();
        return (value >>> 1) ^ -(value & 1);
    }

    <T> List<T> list(Function<ByteReader, T> read) {
        int size = size();
        List<T> items = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            items.add(read.apply(this));
        }
        return items;
    }

    /// Checks that no bytes are left.
    void end() {
        if (left() != 0) {
            throw malformed("has %d bytes too many".formatted(left()));
        }
    }

    MalformedBytesException malformed(String problem) {
        return new MalformedBytesException("%s %s (byte %d of %d)".formatted(what, problem, before + at, length));
    }

    // Each item takes at least one byte, so a size beyond the remaining bytes is invalid. Nothing is
    // allocated for it.
    /// The number of the following items or bytes.
    int size() {
        long size = number();
        if (size < 0 || size > Math.min(left(), Integer.MAX_VALUE)) {
            throw malformed("has a size beyond its end");
        }
        return (int) size;
    }

    /// The number of bytes read so far.
    long position() {
        return before + at;
    }

    private long left() {
        return length - before - at;
    }

    // Makes the next `count` bytes contiguous.
    private void gather(int count) {
        before += at;
        byte[] room = count > bytes.length ? new byte[count] : bytes;
        System.arraycopy(bytes, at, room, 0, end - at);
        end -= at;
        at = 0;
        bytes = room;
        while (end < count) {
            int given = source.give(bytes, end, bytes.length - end);
            if (given < 1) {
                throw malformed("ends too early");
            }
            end += given;
        }
    }
}

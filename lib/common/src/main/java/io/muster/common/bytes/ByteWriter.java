package io.muster.common.bytes;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A growing array of bytes, and the encoding of the parts of Muster's own formats. Numbers take 7 bits per
/// byte, lowest first, and the high bit marks that more follow. Strings and lists begin with their size.
///
/// With a sink, the array does not grow: it passes its content on whenever that becomes large.
public final class ByteWriter {
    private static final int SIZE_MAX = Integer.MAX_VALUE - 8;
    private static final int PIECE = 1 << 12;

    // Room for short data after a large text, so that the array need not double.
    private static final int SPARE = 128;

    private final @Nullable ByteSink sink;
    private byte[] bytes;
    private int size;

    public ByteWriter(int expected) {
        this(expected, null);
    }

    /// @param sink the receiver of all bytes; null to keep them
    public ByteWriter(int expected, @Nullable ByteSink sink) {
        this.sink = sink;
        bytes = new byte[Math.max(expected, 16)];
    }

    /// The number of bytes that [#number] writes.
    public static int sizeOfNumber(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    /// Passes the remaining bytes on.
    public void drainTo(ByteSink out) {
        out.take(bytes, 0, size);
        size = 0;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /// Like [#toByteArray], but without a copy if the array is full. Nothing may be written afterwards.
    public byte[] finish() {
        return size == bytes.length ? bytes : toByteArray();
    }

    /// Leaves room for bytes that are written later.
    public ByteWriter skip(int count) {
        room(count);
        size += count;
        return this;
    }

    public ByteWriter octet(int value) {
        room(1);
        bytes[size++] = (byte) value;
        return this;
    }

    /// An unsigned number.
    public ByteWriter number(long value) {
        room(sizeOfNumber(value));
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    public ByteWriter flag(boolean value) {
        return octet(value ? 1 : 0);
    }

    public ByteWriter string(String text) {
        return bytes(Utf8.encode(text));
    }

    public ByteWriter bytes(byte[] encoded) {
        number(encoded.length);
        room(encoded.length);
        System.arraycopy(encoded, 0, bytes, size, encoded.length);
        size += encoded.length;
        return this;
    }

    /// Like [#bytes], for bytes that usually end the data, so that [#finish] needs no copy.
    public ByteWriter lastBytes(Encodable content) {
        number(content.size());
        room(content.size(), 0);
        content.copyTo(bytes, size);
        size += content.size();
        return this;
    }

    public ByteWriter instant(Instant instant) {
        return signed(instant.getEpochSecond()).number(instant.getNano());
    }

    public ByteWriter optionalInstant(@Nullable Instant instant) {
        return instant == null ? flag(false) : flag(true).instant(instant);
    }

    /// A number with its sign in the lowest bit, so that small negative ones stay short.
    public ByteWriter signed(long value) {
        return number((value << 1) ^ (value >> 63));
    }

    public <T> ByteWriter list(List<T> items, BiConsumer<ByteWriter, T> write) {
        number(items.size());
        items.forEach(item -> write.accept(this, item));
        return this;
    }

    /// A part of a text that contains only ASCII.
    @SuppressWarnings("deprecation") // it drops the upper bytes, which makes it fast
    void ascii(String text, int start, int end) {
        for (int from = start; from < end; ) {
            int to = Math.min(end, from + PIECE);
            room(to - from);
            text.getBytes(from, to, bytes, size);
            size += to - from;
            from = to;
        }
    }

    /// The text in UTF-8, without a size.
    ByteWriter utf8(String text) {
        int length = text.length();
        room(length * 3);
        int i = 0;
        while (i < length) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes[size++] = (byte) c;
                i++;
            } else {
                i += utf8(text, i);
            }
        }
        return this;
    }

    /// The bytes of the character at `i`.
    ///
    /// @return its number of chars
    int utf8(String text, int i) {
        room(4);
        char c = text.charAt(i);
        if (c < 0x80) {
            bytes[size++] = (byte) c;
        } else if (c < 0x800) {
            bytes[size++] = (byte) (0xC0 | (c >> 6));
            bytes[size++] = (byte) (0x80 | (c & 0x3F));
        } else if (Utf8.isLoneSurrogate(text, i)) {
            int held = Utf8.heldByte(c);
            if (held >= 0) {
                bytes[size++] = (byte) held;
            } else {
                threeBytes(0xFFFD);
            }
        } else if (Character.isHighSurrogate(c)) {
            int codePoint = text.codePointAt(i);
            bytes[size++] = (byte) (0xF0 | (codePoint >> 18));
            bytes[size++] = (byte) (0x80 | ((codePoint >> 12) & 0x3F));
            bytes[size++] = (byte) (0x80 | ((codePoint >> 6) & 0x3F));
            bytes[size++] = (byte) (0x80 | (codePoint & 0x3F));
            return 2;
        } else {
            threeBytes(c);
        }
        return 1;
    }

    private void threeBytes(int c) {
        bytes[size++] = (byte) (0xE0 | (c >> 12));
        bytes[size++] = (byte) (0x80 | ((c >> 6) & 0x3F));
        bytes[size++] = (byte) (0x80 | (c & 0x3F));
    }

    private void room(int more) {
        room(more, SPARE);
    }

    private void room(int more, int spare) {
        if (more > bytes.length - size && sink != null) {
            drainTo(sink);
        }
        if (more > bytes.length - size) {
            int least = Math.addExact(size, more);
            long roomy = Math.max(least + (long) spare, bytes.length * 2L);
            bytes = Arrays.copyOf(bytes, Math.max(least, (int) Math.min(SIZE_MAX, roomy)));
        }
    }
}

package io.muster.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A cache of one table's rows that drops the oldest first. Not thread-safe.
///
/// Rows are packed into a ring of arrays. As objects, they would live just long enough to be promoted, and every
/// garbage collection would have to copy or scan them.
@SuppressWarnings("ByteBufferBackingArray") // all chunks come from ByteBuffer.allocate
final class RowCache {
    /// Larger rows, key included, are not cached.
    static final int MAX_ROW_BYTES = 16 << 10;

    private static final int CHUNK_BYTES = 64 << 10;
    private static final long INITIAL_BYTES = 2 << 20;
    private static final int GROWTH_PER_MISSED_BYTE = 2;
    private static final int WAYS = 8;

    // A row is its stamp, the sizes of its key and value, the key and the value.
    private static final int KEY_SIZE = Long.BYTES;
    private static final int VALUE_SIZE = KEY_SIZE + Integer.BYTES;
    private static final int HEAD_BYTES = VALUE_SIZE + Integer.BYTES;
    private static final int ABSENT = -1;

    // A slot has a part of the key's hash above the row's address, which counts all bytes ever added.
    private static final int ADDRESS_BITS = 56;
    private static final long ADDRESS_MASK = (1L << ADDRESS_BITS) - 1;

    /// @param value null if the table has no such row
    @SuppressWarnings("ArrayRecordComponent")
    record Row(byte @Nullable [] value) {}

    private final ByteBuffer[] chunks;
    private final int buckets;
    private final CRC32C checksum = new CRC32C();
    private long[] slots = {};

    // Starts above 0, which marks an empty slot.
    private long end = CHUNK_BYTES;
    private long start = CHUNK_BYTES;
    private long allowedBytes = INITIAL_BYTES;

    /// Takes memory only as it fills, and much of it only after [#missed].
    ///
    /// @param usualRowBytes decides the size of the index
    RowCache(long maxBytes, int usualRowBytes) {
        this.chunks = new ByteBuffer[Math.toIntExact(Math.max(2, maxBytes / CHUNK_BYTES))];
        this.buckets = Math.toIntExact(Math.max(1, maxBytes / usualRowBytes / WAYS));
    }

    /// Null unless the row is cached with a stamp of at most `maxStamp`.
    @Nullable
    Row get(byte[] key, long maxStamp) {
        int slot = find(key, hash(key));
        if (slot < 0) {
            return null;
        }
        ByteBuffer chunk = chunk(address(slot));
        int at = offset(address(slot));
        if (chunk.getLong(at) > maxStamp) {
            return null;
        }
        int size = chunk.getInt(at + VALUE_SIZE);
        int from = at + HEAD_BYTES + key.length;
        return new Row(size == ABSENT ? null : Arrays.copyOfRange(chunk.array(), from, from + size));
    }

    /// Replaces a row. Its former value is never returned again, even if the new one is not cached.
    void put(byte[] key, byte @Nullable [] value, long stamp) {
        int hash = hash(key);
        int slot = find(key, hash);
        int size = value == null ? 0 : value.length;
        if ((long) key.length + size > MAX_ROW_BYTES) {
            if (slot >= 0) {
                slots[slot] = 0;
            }
            return;
        }
        if (slot < 0 || chunk(address(slot)).getInt(offset(address(slot)) + VALUE_SIZE) < size) {
            slot = slot < 0 ? oldestSlot(hash) : slot;
            slots[slot] = (tag(hash) << ADDRESS_BITS) | allocate(HEAD_BYTES + key.length + size);
        }
        ByteBuffer chunk = chunk(address(slot)).position(offset(address(slot)));
        chunk.putLong(stamp).putInt(key.length).putInt(value == null ? ABSENT : size);
        chunk.put(key);
        if (value != null) {
            chunk.put(value);
        }
    }

    /// Lets the cache grow, because a row of this size had to be read from the backend. Writes alone would fill it with
    /// versions that nobody reads.
    void missed(long rowBytes) {
        if (rowBytes <= MAX_ROW_BYTES) {
            allowedBytes += GROWTH_PER_MISSED_BYTE * (HEAD_BYTES + rowBytes);
        }
    }

    private int find(byte[] key, int hash) {
        int first = firstSlot(hash);
        for (int slot = first; slot < first + WAYS && slot < slots.length; slot++) {
            if (slots[slot] >>> ADDRESS_BITS == tag(hash) && address(slot) >= start && hasKey(address(slot), key)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean hasKey(long address, byte[] key) {
        ByteBuffer chunk = chunk(address);
        int from = offset(address) + HEAD_BYTES;
        int to = from + chunk.getInt(offset(address) + KEY_SIZE);
        return Arrays.equals(chunk.array(), from, to, key, 0, key.length);
    }

    private int oldestSlot(int hash) {
        if (slots.length == 0) {
            slots = new long[buckets * WAYS];
        }
        int first = firstSlot(hash);
        int oldest = first;
        for (int slot = first + 1; slot < first + WAYS; slot++) {
            oldest = address(slot) < address(oldest) ? slot : oldest;
        }
        return oldest;
    }

    private long allocate(int bytes) {
        long address = offset(end) + bytes > CHUNK_BYTES ? end + CHUNK_BYTES - offset(end) : end;
        end = address + bytes;
        if (offset(address) == 0) {
            boolean full = address - start >= Math.min(allowedBytes, (long) chunks.length * CHUNK_BYTES);
            chunks[chunkNumber(address)] = full ? chunk(start) : ByteBuffer.allocate(CHUNK_BYTES);
            start += full ? CHUNK_BYTES : 0;
        }
        return address;
    }

    private int hash(byte[] key) {
        checksum.reset();
        checksum.update(key);
        return (int) checksum.getValue();
    }

    private int firstSlot(int hash) {
        return (hash >>> Byte.SIZE) % buckets * WAYS;
    }

    private long address(int slot) {
        return slots[slot] & ADDRESS_MASK;
    }

    private ByteBuffer chunk(long address) {
        return chunks[chunkNumber(address)];
    }

    private int chunkNumber(long address) {
        return (int) (address / CHUNK_BYTES % chunks.length);
    }

    private static int offset(long address) {
        return (int) (address % CHUNK_BYTES);
    }

    private static long tag(int hash) {
        return hash & 0xff;
    }
}

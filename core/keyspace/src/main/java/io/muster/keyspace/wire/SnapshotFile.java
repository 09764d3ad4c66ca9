package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteSink;
import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.store.StoreImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.Optional;

/// A store in a file that can be copied, as `/v2/snapshot` returns it. It has eight bytes that identify the
/// format, the bytes of [SnapshotCodec], and the SHA-256 of everything before. So a truncated file is
/// detected. Format 2 has a text before the store, which describes the etcd that the data comes from.
/// Format 3 has that text too, and then both stores in the layout of [V3Header]. It is only read.
public final class SnapshotFile {
    private static final byte[] BEGINNING = "MUSTSNP1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WITH_ORIGIN = "MUSTSNP2".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WITH_V3 = "MUSTSNP3".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST = 32;
    private static final int PIECE = 1 << 16;

    private SnapshotFile() {}

    /// The content of a file.
    ///
    /// @param hash the first four bytes of the checksum
    /// @param keys the number of keys, including directories and hidden ones
    /// @param origin describes the etcd that the data comes from; empty when the file names none
    /// @param v3 empty when the cluster did not use v3
    public record Content(StoreImage image, int hash, long keys, String origin, Optional<V3Dump> v3) {}

    /// Writes a file to `to`. The bytes of its store come from `state`.
    public static void write(State state, ByteSink to) {
        write("", state, to);
    }

    /// The same with an origin. Unless that is empty, builds of cluster version 1 cannot read the file.
    public static void write(String origin, State state, ByteSink to) {
        byte[] format = origin.isEmpty() ? BEGINNING : WITH_ORIGIN;
        MessageDigest digest = digest();
        ByteSink counted = (bytes, offset, count) -> {
            digest.update(bytes, offset, count);
            to.take(bytes, offset, count);
        };
        counted.take(format, 0, format.length);
        if (!origin.isEmpty()) {
            new ByteWriter(128).string(origin).drainTo(counted);
        }
        state.writeTo(counted);
        to.take(digest.digest(), 0, DIGEST);
    }

    /// A store that can write its bytes, in the format of [SnapshotCodec].
    @FunctionalInterface
    public interface State {
        void writeTo(ByteSink to);
    }

    /// The bytes of a file, which may be larger than an array or the heap.
    public interface Bytes {
        long length();

        /// Like [ByteSource#give], from `position` on. Nothing beyond the length is asked for.
        int read(long position, byte[] into, int offset, int room);
    }

    private record InArray(ByteBuffer bytes) implements Bytes {
        @Override
        public long length() {
            return bytes.limit();
        }

        @Override
        public int read(long position, byte[] into, int offset, int room) {
            bytes.get((int) position, into, offset, room);
            return room;
        }
    }

    /// Like [#read(Bytes)], for a file in memory.
    public static Content read(byte[] file) {
        return read(new InArray(ByteBuffer.wrap(file)));
    }

    /// Reads a whole file.
    ///
    /// @throws MalformedBytesException naming the fault of the file
    public static Content read(Bytes file) {
        return read(file, true);
    }

    /// Like [#read(Bytes)], but the values in the tree are empty, so they need no memory.
    public static Content readWithoutValues(Bytes file) {
        return read(file, false);
    }

    private static Content read(Bytes file, boolean withValues) {
        int hash = check(file);
        long end = file.length() - DIGEST;
        ByteReader in = new ByteReader("snapshot", part(file, BEGINNING.length, end), end - BEGINNING.length);
        String origin = hasAt(file, 0, BEGINNING) ? "" : in.string();
        V3Dump v3 = null;
        if (hasAt(file, 0, WITH_V3)) {
            long start = BEGINNING.length + in.position();
            V3Header header = readV3(file, start, end);
            V3Header.Copy copy = Objects.requireNonNull(header.copy());
            State rows = to -> copy(part(file, start + copy.dumpOffset(), end), to);
            v3 = new V3Dump(header.mark().clockMillis(), copy.revision(), copy.keys(), 0, rows);
            in = new ByteReader("snapshot", part(file, start + V3Header.LENGTH, end), copy.v2Bytes());
        }
        StoreImage image = SnapshotCodec.read(withValues ? in : in.withoutValues());
        return new Content(image, hash, image.root().size(), origin, Optional.ofNullable(v3));
    }

    private static V3Header readV3(Bytes file, long start, long end) {
        ByteBuffer bytes = ByteBuffer.allocate(V3Header.LENGTH);
        copy(part(file, start, Math.min(end, start + V3Header.LENGTH)), bytes::put);
        V3Header header = V3Header.decode(bytes.array()).orElse(null);
        V3Header.Copy copy = header == null ? null : header.copy();
        if (header == null || copy == null || copy.v2Bytes() < 0 || copy.v2Bytes() > end - start - V3Header.LENGTH) {
            throw new MalformedBytesException("has an invalid description of its v3 store");
        }
        return header;
    }

    /// Whether a file begins like one of this format.
    public static boolean begins(Bytes file) {
        return file.length() - DIGEST >= BEGINNING.length
                && (hasAt(file, 0, BEGINNING) || hasAt(file, 0, WITH_ORIGIN) || hasAt(file, 0, WITH_V3));
    }

    /// Verifies the checksum of a file.
    ///
    /// @return see [Content#hash]
    /// @throws MalformedBytesException naming the fault of the file
    public static int check(Bytes file) {
        long end = file.length() - DIGEST;
        if (!begins(file)) {
            throw new MalformedBytesException("is not a snapshot of a Muster keyspace, or its beginning is damaged");
        }
        MessageDigest digest = digest();
        copy(part(file, 0, end), digest::update);
        byte[] sum = digest.digest();
        if (!hasAt(file, end, sum)) {
            throw new MalformedBytesException("is damaged or cut short: its checksum does not fit");
        }
        return ByteBuffer.wrap(sum).getInt();
    }

    private static boolean hasAt(Bytes file, long position, byte[] expected) {
        ByteBuffer found = ByteBuffer.allocate(expected.length);
        copy(part(file, position, position + expected.length), found::put);
        return found.flip().equals(ByteBuffer.wrap(expected));
    }

    private static void copy(ByteSource from, ByteSink to) {
        byte[] piece = new byte[PIECE];
        for (int count = from.give(piece, 0, PIECE); count > 0; count = from.give(piece, 0, PIECE)) {
            to.take(piece, 0, count);
        }
    }

    private static ByteSource part(Bytes file, long start, long end) {
        return new ByteSource() {
            private long position = start;

            @Override
            public int give(byte[] into, int offset, int room) {
                int count =
                        position == end ? 0 : file.read(position, into, offset, (int) Math.min(room, end - position));
                position += Math.max(0, count);
                return count;
            }
        };
    }

    private static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must have SHA-256", e);
        }
    }
}

package io.muster.member.v3;

import io.muster.common.bytes.ByteSink;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SnapshotCodec;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Header;
import io.muster.keyspace.wire.V3Mark;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;

/// The conversion of a store to and from the bytes of a file. The codec itself knows no streams.
public final class StoreBytes {
    private StoreBytes() {}

    /// The part of a state that a member keeps on the heap.
    public record Loaded(StoreImage image, V3Mark mark) {}

    /// Writes a whole store.
    public static void write(StoreImage image, OutputStream to) throws IOException {
        copy(sink -> SnapshotCodec.encode(image, sink), to);
    }

    public static void copy(SnapshotFile.State from, OutputStream to) throws IOException {
        try {
            from.writeTo(sink(to));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Writes to a stream, with unchecked faults.
    public static ByteSink sink(OutputStream to) {
        return (bytes, offset, count) -> {
            try {
                to.write(bytes, offset, count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    /// Reads a state, with or without a [V3Header].
    ///
    /// @param length the length of the stream in bytes
    public static Loaded read(InputStream from, long length) throws IOException {
        PushbackInputStream in = new PushbackInputStream(from, V3Header.LENGTH);
        byte[] beginning = in.readNBytes(V3Header.LENGTH);
        V3Header header = V3Header.decode(beginning).orElse(null);
        if (header == null) {
            in.unread(beginning);
            return new Loaded(decode(in, length), V3Mark.NONE);
        }
        return new Loaded(decode(in, header.v2Bytes(length)), header.mark());
    }

    private static StoreImage decode(InputStream from, long length) throws IOException {
        try {
            return SnapshotCodec.decode(
                    (into, offset, room) -> {
                        try {
                            return from.read(into, offset, room);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    length);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}

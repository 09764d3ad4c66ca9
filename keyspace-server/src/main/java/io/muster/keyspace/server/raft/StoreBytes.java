package io.muster.keyspace.server.raft;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SnapshotCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// The conversion of a store to and from the bytes of a file. The codec itself knows no streams.
final class StoreBytes {
    private StoreBytes() {}

    /// Writes a whole store.
    static void write(StoreImage image, OutputStream to) throws IOException {
        try {
            SnapshotCodec.encode(image, (bytes, offset, count) -> {
                try {
                    to.write(bytes, offset, count);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// @param length the length of the stream in bytes
    static StoreImage read(InputStream from, long length) throws IOException {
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

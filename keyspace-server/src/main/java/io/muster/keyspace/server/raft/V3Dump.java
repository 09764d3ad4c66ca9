package io.muster.keyspace.server.raft;

import io.muster.keyspace.server.log.SnapshotContent;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Header;
import io.muster.keyspace.wire.V3Mark;
import java.io.IOException;
import java.io.OutputStream;

/// A v3 store from a backup, for a new cluster.
///
/// @param clockMillis see [V3Mark#clockMillis]
/// @param bump what the new cluster adds to the revision; see [RestoredIndex] for the default
/// @param rows writes a dump of the tables
public record V3Dump(long clockMillis, long revision, long keys, long bump, SnapshotContent rows) {
    /// The store in a snapshot file, which must stay open.
    public static V3Dump of(SnapshotFile.V3Part part) {
        V3Header.Copy copy = part.copy();
        return new V3Dump(
                part.mark().clockMillis(), copy.revision(), copy.keys(), 0, out -> StoreBytes.copy(part.dump(), out));
    }

    public V3Dump bumpedBy(long amount) {
        return new V3Dump(clockMillis, revision, keys, amount, rows);
    }

    /// Writes a whole state whose last entry has this index.
    void write(StoreImage image, long index, OutputStream out) throws IOException {
        var copy = new V3Header.Copy(StoreBytes.length(image), revision, keys, bump);
        out.write(new V3Header(new V3Mark(index, clockMillis), copy).encode());
        StoreBytes.write(image, out);
        rows.writeTo(out);
    }
}

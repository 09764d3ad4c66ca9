package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteSink;
import io.muster.keyspace.store.StoreImage;

/// A copy of a v3 store, as long as its source is open.
///
/// @param clockMillis see [V3Mark#clockMillis]
/// @param bump see [V3Header.Copy#bump]
/// @param rows writes a dump of the tables
public record V3Dump(long clockMillis, long revision, long keys, long bump, SnapshotFile.State rows) {
    public V3Dump bumpedBy(long amount) {
        return new V3Dump(clockMillis, revision, keys, amount, rows);
    }

    /// Writes a whole state, in the layout of [V3Header].
    ///
    /// @param index see [V3Mark#index]
    public void write(StoreImage image, long index, ByteSink to) {
        long[] v2Bytes = new long[1];
        SnapshotCodec.encode(image, (_, _, count) -> v2Bytes[0] += count);
        var header = new V3Header(new V3Mark(index, clockMillis), new V3Header.Copy(v2Bytes[0], revision, keys, bump));
        to.take(header.encode(), 0, V3Header.LENGTH);
        SnapshotCodec.encode(image, to);
        rows.writeTo(to);
    }
}

package io.muster.keyspace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The beginning of a state whose cluster uses v3. The bytes of [SnapshotCodec] follow, and after them, in a copy, a
/// dump of the v3 store. A state without v3 has no header.
///
/// @param copy null when the state refers to the v3 store on its member's disk
public record V3Header(V3Mark mark, @Nullable Copy copy) {
    public static final int LENGTH = 7 * Long.BYTES;

    private static final long REFERENCE = 0x4d55_5354_5633_5231L; // "MUSTV3R1"
    private static final long COPY = 0x4d55_5354_5633_4331L; // "MUSTV3C1"

    /// Describes a state that contains the v3 store.
    ///
    /// @param v2Bytes the length of the v2 store
    /// @param bump what a member that loads it adds to the revision, for `--bump-revision`
    public record Copy(long v2Bytes, long revision, long keys, long bump) {
        public long dumpOffset() {
            return LENGTH + v2Bytes;
        }
    }

    /// The header at the beginning of a state; empty when it has none.
    public static Optional<V3Header> decode(byte[] beginning) {
        ByteBuffer in = ByteBuffer.wrap(beginning);
        long magic = beginning.length < LENGTH ? 0 : in.getLong();
        if (magic != REFERENCE && magic != COPY) {
            return Optional.empty();
        }
        V3Mark mark = new V3Mark(in.getLong(), in.getLong());
        Copy copy = magic == COPY ? new Copy(in.getLong(), in.getLong(), in.getLong(), in.getLong()) : null;
        return Optional.of(new V3Header(mark, copy));
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(LENGTH).putLong(copy == null ? REFERENCE : COPY);
        out.putLong(mark.index()).putLong(mark.clockMillis());
        if (copy != null) {
            out.putLong(copy.v2Bytes).putLong(copy.revision).putLong(copy.keys).putLong(copy.bump);
        }
        return out.array();
    }

    /// The length of the v2 store in a state of this length.
    public long v2Bytes(long stateLength) {
        return copy == null ? stateLength - LENGTH : copy.v2Bytes;
    }
}

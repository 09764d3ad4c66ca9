package io.muster.keyspace.server.simulation;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Header;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The content of a snapshot file.
///
/// @param v3 null when v3 is not in use
record SavedState(StoreImage image, @Nullable V3Dump v3) {
    /// @param state a whole state, whose v2 part is `image`
    static SavedState of(StoreImage image, byte[] state) {
        V3Header header = V3Header.decode(state).orElse(null);
        if (header == null) {
            return new SavedState(image, null);
        }
        V3Header.Copy copy = Objects.requireNonNull(header.copy());
        int offset = (int) copy.dumpOffset();
        return new SavedState(
                image,
                new V3Dump(
                        header.mark().clockMillis(),
                        copy.revision(),
                        copy.keys(),
                        0,
                        to -> to.take(state, offset, state.length - offset)));
    }
}

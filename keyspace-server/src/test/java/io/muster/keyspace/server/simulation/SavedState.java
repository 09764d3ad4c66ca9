package io.muster.keyspace.server.simulation;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Header;
import io.muster.member.MemberProbe;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    static SavedState of(Origin origin) {
        return of(MemberProbe.decode(origin.bytes()), origin.bytes());
    }

    /// A state that outlives the source of the dump.
    static SavedState copyOf(StoreImage image, @Nullable V3Dump v3) {
        if (v3 == null) {
            return new SavedState(image, null);
        }
        byte[] rows = rowsOf(v3);
        return new SavedState(
                image, new V3Dump(v3.clockMillis(), v3.revision(), v3.keys(), 0, to -> to.take(rows, 0, rows.length)));
    }

    MvccState v3State() {
        MemoryBackend backend = new MemoryBackend();
        try {
            if (v3 != null) {
                BackendDump.load(new ByteArrayInputStream(rowsOf(v3)), backend);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new MvccStore(backend).state();
    }

    private static byte[] rowsOf(V3Dump dump) {
        var rows = new ByteArrayOutputStream();
        dump.rows().writeTo(rows::write);
        return rows.toByteArray();
    }
}

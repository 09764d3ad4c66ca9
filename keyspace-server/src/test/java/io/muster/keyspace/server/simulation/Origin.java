package io.muster.keyspace.server.simulation;

import io.muster.storage.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;

/// What a log begins with: nothing, or a restored snapshot.
///
/// @param index the last entry that the snapshot stands for
/// @param state its bytes, in hexadecimal
record Origin(long index, String state) {
    static final Origin EMPTY = new Origin(0, "");

    static Origin of(Snapshot snapshot) throws IOException {
        try (InputStream in = snapshot.open()) {
            return new Origin(snapshot.meta().index(), HexFormat.of().formatHex(in.readAllBytes()));
        }
    }

    boolean isEmpty() {
        return index == 0;
    }

    byte[] bytes() {
        return HexFormat.of().parseHex(state);
    }
}

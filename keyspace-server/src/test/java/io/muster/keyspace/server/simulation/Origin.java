package io.muster.keyspace.server.simulation;

import io.muster.storage.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;

/// What a log begins with: nothing, or a restored snapshot.
///
/// @param index the last entry that the snapshot stands for
/// @param state its bytes, in hexadecimal
/// @param discovered the initial members that the start sequence has found; empty for those of the world
record Origin(long index, String state, List<Long> discovered) {
    static final Origin EMPTY = new Origin(0, "", List.of());

    static Origin ofBootstrap(List<Long> initialMembers) {
        return new Origin(0, "", initialMembers.stream().sorted().toList());
    }

    static Origin of(Snapshot snapshot) throws IOException {
        try (InputStream in = snapshot.open()) {
            return new Origin(snapshot.meta().index(), HexFormat.of().formatHex(in.readAllBytes()), List.of());
        }
    }

    boolean isEmpty() {
        return index == 0;
    }

    byte[] bytes() {
        return HexFormat.of().parseHex(state);
    }
}

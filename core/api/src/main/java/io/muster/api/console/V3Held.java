package io.muster.api.console;

import io.muster.mvcc.kv.KeyVersion;
import java.util.HexFormat;

/// What a page shows of one version of a v3 key.
///
/// @param lease its ID as etcdctl prints it; empty if the key has none
record V3Held(long modified, long created, long version, String size, String lease, V3Value value) {
    static V3Held of(KeyVersion version) {
        return new V3Held(
                version.mod(),
                version.create(),
                version.number(),
                KeyRow.size(version.valueBytes()),
                lease(version),
                V3Value.of(version));
    }

    static String lease(KeyVersion version) {
        return version.lease() == 0 ? "" : HexFormat.of().toHexDigits(version.lease());
    }
}

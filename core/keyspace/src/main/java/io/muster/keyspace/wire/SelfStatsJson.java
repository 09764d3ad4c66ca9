package io.muster.keyspace.wire;

import java.util.Optional;

/// The body of `/v2/stats/self`.
public final class SelfStatsJson {
    private SelfStatsJson() {}

    /// The hexadecimal ID of the responding member; empty for etcd 0.4, which has none.
    ///
    /// @throws MalformedBytesException when the body is not a JSON object
    public static Optional<String> memberId(byte[] body) {
        return Json.stringMember("statistics", body, "id");
    }
}

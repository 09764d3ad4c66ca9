package io.muster.keyspace.wire;

import io.muster.common.bytes.JsonWriter;
import java.util.Optional;

/// The body of `/health`.
public final class HealthJson {
    /// The header with the hexadecimal ID of the responding member; absent from etcd and releases up to 0.3.0.
    public static final String MEMBER_HEADER = "x-muster-member";

    private HealthJson() {}

    /// A body that reports a problem. Empty texts are omitted.
    public static byte[] write(boolean healthy, String reason, String divergence) {
        JsonWriter json = new JsonWriter().open().member("health", Boolean.toString(healthy));
        if (!reason.isEmpty()) {
            json.member("reason", reason);
        }
        if (!divergence.isEmpty()) {
            json.member("divergence", divergence);
        }
        return json.close().toByteArray();
    }

    /// Whether the member reports that it is healthy. Some versions use a string, some a boolean.
    ///
    /// @throws MalformedBytesException when the body does not report it
    public static boolean read(byte[] body) {
        return Json.stringMember("health", body, "health")
                .orElseThrow(() -> new MalformedBytesException("health is missing"))
                .equals("true");
    }

    /// The member's description of diverged members; empty when it knows none.
    ///
    /// @throws MalformedBytesException when the body is not a JSON object
    public static Optional<String> divergence(byte[] body) {
        return Json.stringMember("health", body, "divergence").filter(text -> !text.isEmpty());
    }

    /// The member's reason for its health; empty when it gives none.
    public static Optional<String> reason(byte[] body) {
        return Json.stringMember("health", body, "reason").filter(text -> !text.isEmpty());
    }
}

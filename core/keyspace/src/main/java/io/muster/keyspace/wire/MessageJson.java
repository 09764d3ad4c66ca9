package io.muster.keyspace.wire;

import io.muster.common.bytes.JsonWriter;
import java.util.Optional;

/// The body of an error outside `/v2/keys`: `{"message":"..."}`, without a newline.
public final class MessageJson {
    private MessageJson() {}

    public static byte[] write(String message) {
        return new JsonWriter().open().member("message", message).close().toByteArray();
    }

    /// The message; empty when the body has none, for example because the server is not an etcd.
    public static Optional<String> read(byte[] body) {
        try {
            return Json.stringMember("refusal", body, "message");
        } catch (MalformedBytesException e) {
            return Optional.empty();
        }
    }
}

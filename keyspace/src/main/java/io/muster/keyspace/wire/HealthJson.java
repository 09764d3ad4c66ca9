package io.muster.keyspace.wire;

/// The body of `/health`.
public final class HealthJson {
    private HealthJson() {}

    /// Whether the member reports that it is healthy. Some versions use a string, some a boolean.
    ///
    /// @throws MalformedBytesException when the body does not report it
    public static boolean read(byte[] body) {
        return Json.stringMember("health", body, "health")
                .orElseThrow(() -> new MalformedBytesException("health is missing"))
                .equals("true");
    }
}

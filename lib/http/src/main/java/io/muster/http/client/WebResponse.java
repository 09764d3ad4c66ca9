package io.muster.http.client;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An HTTP response.
///
/// @param headers by name, ignoring case; the last value counts when one is repeated
/// @param body the bytes, or a stream that they arrive in
public record WebResponse<B>(int status, Map<String, String> headers, B body) {
    public WebResponse {
        Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.putAll(headers);
        headers = byName;
    }

    /// The value of a header; null when it is absent.
    public @Nullable String header(String name) {
        return headers.get(name);
    }
}

package io.muster.client.socket;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The HTTP response of a member.
public final class HttpResponse {
    private final String source;
    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;
    private @Nullable InputStream stream;

    /// A complete response. Header names are in lower case.
    public HttpResponse(String source, int status, Map<String, String> headers, byte[] body) {
        this.source = source;
        this.status = status;
        this.headers = Map.copyOf(headers);
        this.body = body;
    }

    /// A response whose body is still arriving, and is available only from [#stream].
    public HttpResponse(String source, int status, Map<String, String> headers, InputStream stream) {
        this(source, status, headers, new byte[0]);
        this.stream = stream;
    }

    /// The host or URL that responded, for messages.
    public String source() {
        return source;
    }

    /// The body as it arrives. Closing it early aborts the request.
    public InputStream stream() {
        return stream == null ? new ByteArrayInputStream(body) : stream;
    }

    public int status() {
        return status;
    }

    /// The body itself, not a copy.
    public byte[] body() {
        return body;
    }

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /// The header's value; empty when there is none.
    public String header(String lowerCaseName) {
        return headers.getOrDefault(lowerCaseName, "");
    }

    /// The store index from the headers; 0 when there is none.
    public long index() {
        try {
            return Long.parseUnsignedLong(header("x-etcd-index"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}

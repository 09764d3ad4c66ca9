package io.muster.etcdctl.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// The HTTP response of a member.
public final class HttpResponse {
    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;

    /// Creates a response. Header names are in lower case.
    HttpResponse(int status, Map<String, String> headers, byte[] body) {
        this.status = status;
        this.headers = Map.copyOf(headers);
        this.body = body;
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

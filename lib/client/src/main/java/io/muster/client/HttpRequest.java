package io.muster.client;

import io.muster.keyspace.wire.V2Request;
import java.nio.charset.StandardCharsets;

/// One request to the API, for any member.
///
/// @param target path and query
/// @param contentType empty when there is no body
/// @param body percent-encoded or JSON
/// @param shownBody the body for the output of `--debug`
/// @param longPoll whether the answer may take any time, like that of a watch; pooled transports stream its body
/// @param idempotent whether the request can be repeated after an unknown outcome
public record HttpRequest(
        String method,
        String target,
        String contentType,
        String body,
        String shownBody,
        boolean longPoll,
        boolean idempotent) {
    public static HttpRequest get(String target) {
        return new HttpRequest("GET", target, "", "", "", false, true);
    }

    /// A read that waits for an event.
    public static HttpRequest hold(String target) {
        return new HttpRequest("GET", target, "", "", "", true, true);
    }

    /// A request about keys.
    public static HttpRequest of(V2Request request) {
        return request.method().equals("PUT") || request.method().equals("POST")
                ? form(request.method(), request.target(), request.form())
                : request.method().equals("GET") ? get(request.target()) : delete(request.target());
    }

    public static HttpRequest delete(String target) {
        return new HttpRequest("DELETE", target, "", "", "", false, false);
    }

    private static HttpRequest form(String method, String target, String form) {
        return new HttpRequest(method, target, "application/x-www-form-urlencoded", form, form, false, false);
    }

    public static HttpRequest json(String method, String target, byte[] json) {
        String text = new String(json, StandardCharsets.UTF_8);
        return new HttpRequest(method, target, "application/json", text, text, false, false);
    }

    /// A change without a body.
    public static HttpRequest put(String target) {
        return new HttpRequest("PUT", target, "", "", "", false, false);
    }

    /// The same request with another body for `--debug`, which hides a secret.
    public HttpRequest showing(String text) {
        return new HttpRequest(method, target, contentType, body, text, longPoll, idempotent);
    }

    /// The same request, of which a second one does no harm.
    public HttpRequest harmlessTwice() {
        return new HttpRequest(method, target, contentType, body, shownBody, longPoll, true);
    }

    /// The same request with another path and query.
    public HttpRequest to(String otherTarget) {
        return new HttpRequest(method, otherTarget, contentType, body, shownBody, longPoll, idempotent);
    }

    /// The request as it is written to a socket. The server closes the connection after its response.
    ///
    /// @param prefix the path that precedes the target
    /// @param authorization the value of that header; empty for none
    public byte[] bytes(String host, String prefix, String userAgent, String authorization) {
        StringBuilder text = new StringBuilder(256);
        text.append(method).append(' ').append(prefix).append(target).append(" HTTP/1.1\r\n");
        header(text, "Host", host);
        header(text, "Connection", "close");
        header(text, "User-Agent", userAgent);
        header(text, "Authorization", authorization);
        header(text, "Content-Type", contentType);
        // these methods need a length, even without a body
        if (method.equals("PUT") || method.equals("POST") || !body.isEmpty()) {
            header(text, "Content-Length", String.valueOf(body.getBytes(StandardCharsets.UTF_8).length));
        }
        return text.append("\r\n").append(body).toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void header(StringBuilder text, String name, String value) {
        if (!value.isEmpty()) {
            text.append(name).append(": ").append(value).append("\r\n");
        }
    }

    /// The same request as a command line for curl, for `--debug`.
    public String asCurl(Endpoint endpoint) {
        String line = "curl -X " + method + " " + endpoint.url() + target;
        return contentType.isEmpty()
                ? line
                : line + " -d \"" + shownBody.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}

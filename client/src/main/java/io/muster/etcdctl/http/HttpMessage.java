package io.muster.etcdctl.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// A request as it is sent. The server closes the connection after its response.
///
/// @param target path and query
/// @param host host and port
/// @param headers those of this request, in order
/// @param hasLength whether to send the length of the body, even of an empty one
public record HttpMessage(
        String method, String target, String host, Map<String, String> headers, String body, boolean hasLength) {
    byte[] bytes() {
        StringBuilder text = new StringBuilder(256);
        text.append(method)
                .append(' ')
                .append(target)
                .append(" HTTP/1.1\r\nHost: ")
                .append(host);
        text.append("\r\nConnection: close\r\n");
        for (Map.Entry<String, String> header : headers.entrySet()) {
            text.append(header.getKey()).append(": ").append(header.getValue()).append("\r\n");
        }
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        if (hasLength) {
            text.append("Content-Length: ").append(content.length).append("\r\n");
        }
        byte[] head = text.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
        byte[] all = new byte[head.length + content.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(content, 0, all, head.length, content.length);
        return all;
    }
}

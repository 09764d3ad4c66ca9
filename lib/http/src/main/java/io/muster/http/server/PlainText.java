package io.muster.http.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Responses of plain text.
public final class PlainText {
    private static final HttpField TYPE = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, Routes.TEXT);

    private PlainText() {}

    /// Sends a complete response.
    public static void send(int status, String text, Response response, Callback callback) {
        response.setStatus(status);
        response.getHeaders().put(TYPE);
        response.write(true, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), callback);
    }

    /// Sends a complete response and closes the connection, because an unread body would be taken for the
    /// next request.
    public static void sendAndClose(int status, String text, Response response, Callback callback) {
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        send(status, text, response, callback);
    }
}

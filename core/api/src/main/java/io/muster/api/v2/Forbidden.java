package io.muster.api.v2;

import io.muster.common.bytes.JsonWriter;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;

/// Why [V2Rights] refuses a request.
///
/// @param status the HTTP status outside `/v2/keys`, which has etcd's error 110 for each reason
record Forbidden(int status, String message) {
    /// etcd's refusal of a user without the permission.
    static final Forbidden CREDENTIALS = new Forbidden(401, "Insufficient credentials");

    /// A refusal that no password changes.
    Forbidden(String message) {
        this(403, message);
    }

    void send(Exchange exchange) {
        exchange.response().setStatus(status);
        exchange.response().getHeaders().put(HttpHeader.CONTENT_TYPE, Routes.JSON);
        byte[] json = new JsonWriter().open().member("message", message).close().toByteArray();
        exchange.response().write(true, ByteBuffer.wrap(json), exchange.callback());
    }
}

package io.muster.fleetd.api;

import io.muster.common.bytes.JsonWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// An answer of the API.
///
/// @param type the content type; empty for none
record ApiAnswer(int status, String type, Body body) {
    static final String JSON = "application/json";

    /// Content that is produced while it is sent.
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    ApiAnswer(int status, String type, String text) {
        this(status, type, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    static ApiAnswer json(JsonWriter json) {
        return new ApiAnswer(200, JSON, new String(json.toByteArray(), StandardCharsets.UTF_8));
    }

    static ApiAnswer done(int status) {
        return new ApiAnswer(status, "", "");
    }

    static ApiAnswer error(int status, String message) {
        JsonWriter json = new JsonWriter().open().member("error").open();
        json.member("code", status).member("message", message).close().close();
        return new ApiAnswer(status, JSON, json(json).body());
    }

    static ApiAnswer onlySupported(String methods) {
        return error(405, "only " + methods + " supported against this resource");
    }
}

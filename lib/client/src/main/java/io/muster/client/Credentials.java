package io.muster.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The user name and password of a request. The password is never printed.
public record Credentials(String user, String password) {
    /// The value of an `Authorization` header.
    public String header() {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}

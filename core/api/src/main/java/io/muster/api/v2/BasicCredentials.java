package io.muster.api.v2;

import io.muster.common.bytes.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// A name and a password, as a client sends them with each request.
record BasicCredentials(String name, String password) {
    private static final String SCHEME = "Basic ";

    /// Reads an `Authorization` header; empty when it does not contain both. The scheme must be written
    /// exactly as etcd expects it.
    static Optional<BasicCredentials> of(String header) {
        if (!header.startsWith(SCHEME)) {
            return Optional.empty();
        }
        byte[] encoded = header.substring(SCHEME.length()).getBytes(StandardCharsets.ISO_8859_1);
        // Java accepts a missing padding, Go does not.
        if (encoded.length % 4 != 0) {
            return Optional.empty();
        }
        byte[] pair;
        try {
            pair = Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        for (int i = 0; i < pair.length; i++) {
            if (pair[i] == ':') {
                String password = Utf8.decode(pair, i + 1, pair.length - i - 1);
                return Optional.of(new BasicCredentials(Utf8.decode(pair, 0, i), password));
            }
        }
        return Optional.empty();
    }
}

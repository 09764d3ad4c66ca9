package io.muster.fleetd.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The description of the API in Google's format, from which clients can be generated.
final class DiscoveryDocument {
    private DiscoveryDocument() {}

    static String text() {
        try (InputStream file = DiscoveryDocument.class.getResourceAsStream("discovery.json")) {
            if (file == null) {
                throw new IllegalStateException("discovery.json is missing in this build");
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.muster.fleetd.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The answer to a [Question], as the API passes it on.
///
/// @param status 200, or the number of a refusal in HTTP
/// @param text a JSON document, or the reason of the refusal
public record Answer(int status, String text) {
    private static final int BYTES_MAX = 4 << 20;

    /// The answer as a value of the keyspace, which remembers its last thousand values: so it is compressed.
    String packed() {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return status + " " + Base64.getUrlEncoder().encodeToString(bytes.toByteArray());
    }

    static Answer unpacked(String value) {
        String[] parts = value.split(" ", 2);
        try (var gzip = new GZIPInputStream(
                new ByteArrayInputStream(Base64.getUrlDecoder().decode(parts[parts.length - 1])))) {
            byte[] text = gzip.readNBytes(BYTES_MAX);
            return new Answer(Integer.parseInt(parts[0]), new String(text, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException | IOException e) {
            return new Answer(502, "the unit's machine gave an answer that is none: " + e.getMessage());
        }
    }
}

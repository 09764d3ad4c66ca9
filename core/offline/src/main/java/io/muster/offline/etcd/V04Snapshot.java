package io.muster.offline.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.wire.SavedStore;
import io.muster.keyspace.wire.SavedStoreReader;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/// A snapshot of a machine of etcd 0.4: a checksum of eight hex digits, a newline, and a JSON object, which has the
/// store as JSON in base64. The store may be large, so it is read piece by piece.
///
/// @param place the place of its last entry
record V04Snapshot(V04Log.End place, SavedStore store) {
    private static final int CHECKSUM_LENGTH = 9;
    private static final int HEAD_MAX = 1 << 24;
    private static final byte[] STATE = "\"state\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final ObjectMapper JSON = new ObjectMapper();

    /// @throws Damage when the file is not as it was written
    static V04Snapshot read(Path path) throws IOException {
        check(path);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path))) {
            in.skipNBytes(CHECKSUM_LENGTH);
            JsonNode head = head(path, in);
            V04Log.End place = V04Log.End.of(
                    head.path("lastIndex").asLong(), head.path("lastTerm").asLong());
            return new V04Snapshot(place, SavedStoreReader.read(new Base64Text(in)));
        }
    }

    private static void check(Path path) throws IOException {
        try (InputStream file = new BufferedInputStream(Files.newInputStream(path))) {
            String written = new String(file.readNBytes(CHECKSUM_LENGTH), StandardCharsets.ISO_8859_1);
            CheckedInputStream content = new CheckedInputStream(file, new CRC32());
            content.transferTo(OutputStream.nullOutputStream());
            if (!written.equals("%08x\n".formatted(content.getChecksum().getValue()))) {
                throw new Damage(path, "its checksum is wrong");
            }
        }
    }

    // The members before the store, which are few. A quotation mark in a name is escaped, so none of them can
    // look like the store.
    private static JsonNode head(Path path, InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int matched = 0;
        while (matched < STATE.length) {
            int next = in.read();
            if (next < 0 || head.size() > HEAD_MAX) {
                throw new Damage(path, "it has no store");
            }
            head.write(next);
            matched = next == STATE[matched] ? matched + 1 : next == STATE[0] ? 1 : 0;
        }
        head.write('"');
        head.write('}');
        return JSON.readTree(head.toByteArray());
    }
}

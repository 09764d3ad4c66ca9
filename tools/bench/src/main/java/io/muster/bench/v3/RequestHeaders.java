package io.muster.bench.v3;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The request headers of one connection in HPACK (RFC 7541). Like gRPC's own clients, it sends each field once and
/// refers to it afterwards. All methods of the v3 API fit into the dynamic table, so nothing is evicted.
final class RequestHeaders {
    private static final int INDEXED = 0x80;
    private static final int LITERAL_WITH_INDEXING = 0x40;
    private static final int METHOD_POST = 3;
    private static final int SCHEME_HTTP = 6;
    private static final int SCHEME_HTTPS = 7;
    private static final int STATIC_ENTRIES = 61;

    /// The values in the dynamic table, oldest first.
    private final List<String> table = new ArrayList<>();

    private final ByteArrayOutputStream block = new ByteArrayOutputStream();

    private final int scheme;

    RequestHeaders(boolean secure) {
        scheme = secure ? SCHEME_HTTPS : SCHEME_HTTP;
    }

    byte[] of(String path) {
        block.reset();
        block.write(INDEXED | METHOD_POST);
        block.write(INDEXED | scheme);
        field(":path", path);
        field(":authority", "localhost");
        field("content-type", "application/grpc");
        field("te", "trailers");
        return block.toByteArray();
    }

    private void field(String name, String value) {
        int position = table.indexOf(value);
        if (position >= 0) {
            block.write(INDEXED | (STATIC_ENTRIES + table.size() - position));
        } else {
            table.add(value);
            block.write(LITERAL_WITH_INDEXING);
            literal(name);
            literal(value);
        }
    }

    private void literal(String text) {
        block.write(text.length());
        block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
}

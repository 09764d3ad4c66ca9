package io.muster.grpc.client;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.compression.EncodingException;
import org.eclipse.jetty.http.compression.NBitIntegerDecoder;
import org.eclipse.jetty.http.compression.NBitStringDecoder;
import org.eclipse.jetty.http.compression.NBitStringEncoder;

/// The header blocks of one connection (HPACK, RFC 7541). Jetty codes the numbers and strings.
final class HeaderCodec {
    private static final int STATIC_ENTRIES = 61;
    private static final int FIRST_STATUS = 8;
    private static final List<String> STATUSES = List.of("200", "204", "206", "304", "400", "404", "500");
    private static final int CONTENT_TYPE = 31;

    // The dynamic table has 4,096 bytes, and an entry counts at least 32. Indexes begin at the newest entry, so
    // keeping those that the member has evicted does no harm.
    private static final int DYNAMIC_ENTRIES = 128;

    private final List<Field> dynamic = new ArrayList<>();
    private final NBitIntegerDecoder numbers = new NBitIntegerDecoder();
    private final NBitStringDecoder strings = new NBitStringDecoder();

    private record Field(String name, String value) {}

    /// Encodes literals only, and declares an empty table, which satisfies any limit of the member.
    ///
    /// @param fields names and values in turn
    static ByteBuffer encode(List<String> fields) {
        int size = 1;
        for (String text : fields) {
            size += 8 + text.length();
        }
        ByteBuffer block = ByteBuffer.allocate(size).put((byte) 0x20);
        for (int i = 0; i < fields.size(); i += 2) {
            // Never indexed: a proxy must not compress a token.
            block.put((byte) 0x10);
            NBitStringEncoder.encode(block, 8, fields.get(i), false);
            NBitStringEncoder.encode(block, 8, fields.get(i + 1), false);
        }
        return block.flip();
    }

    /// Decodes the next block. Fields of the static table that gRPC does not use get the empty name.
    Map<String, String> decode(ByteBuffer block) throws ProtocolException {
        Map<String, String> fields = new HashMap<>();
        while (block.hasRemaining()) {
            int kind = block.get(block.position());
            if ((kind & 0xe0) == 0x20) {
                // A new size of the table.
                var _ = number(block, 5);
                continue;
            }
            Field field = kind < 0 ? entry(number(block, 7)) : literal(block, (kind & 0x40) != 0);
            fields.put(field.name(), field.value());
        }
        return fields;
    }

    private Field literal(ByteBuffer block, boolean indexed) throws ProtocolException {
        int index = number(block, indexed ? 6 : 4);
        Field field = new Field(index == 0 ? string(block) : entry(index).name(), string(block));
        if (indexed) {
            dynamic.addFirst(field);
            if (dynamic.size() > DYNAMIC_ENTRIES) {
                dynamic.removeLast();
            }
        }
        return field;
    }

    private Field entry(int index) throws ProtocolException {
        if (index == 0 || index > STATIC_ENTRIES + dynamic.size()) {
            throw invalid();
        }
        if (index > STATIC_ENTRIES) {
            return dynamic.get(index - STATIC_ENTRIES - 1);
        }
        if (index >= FIRST_STATUS && index < FIRST_STATUS + STATUSES.size()) {
            return new Field(":status", STATUSES.get(index - FIRST_STATUS));
        }
        return new Field(index == CONTENT_TYPE ? "content-type" : "", "");
    }

    private int number(ByteBuffer block, int prefixBits) throws ProtocolException {
        numbers.setPrefix(prefixBits);
        int number = numbers.decodeInt(block);
        if (number < 0) {
            throw invalid();
        }
        return number;
    }

    private String string(ByteBuffer block) throws ProtocolException {
        strings.setPrefix(8);
        try {
            String text = block.hasRemaining() ? strings.decode(block) : null;
            if (text == null) {
                throw invalid();
            }
            return text;
        } catch (EncodingException e) {
            throw invalid();
        }
    }

    private static ProtocolException invalid() {
        return new ProtocolException("the response has invalid HTTP/2 headers");
    }
}

package io.muster.fleetd.api;

import io.muster.common.bytes.JsonWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// One page of a collection. Its token is the page's size and number, as two 16-bit numbers in URL-safe base64.
///
/// @param number counts from 1
record Page(int size, int number) {
    private static final String PARAMETER = "nextPageToken";
    private static final int TOKEN_BYTES = 4;
    private static final int NUMBER_MAX = 0xffff;

    /// The page that a request asks for.
    ///
    /// @throws IllegalArgumentException with the reason when its token is none of this server's
    static Page of(ApiRequest request, int size) {
        List<String> tokens = request.query().getOrDefault(PARAMETER, List.of());
        if (tokens.isEmpty()) {
            return new Page(size, 1);
        }
        if (tokens.size() > 1) {
            throw new IllegalArgumentException("too many values for page token");
        }
        ByteBuffer token = ByteBuffer.wrap(Base64.getUrlDecoder().decode(tokens.getFirst()))
                .order(ByteOrder.LITTLE_ENDIAN);
        if (token.remaining() != TOKEN_BYTES) {
            throw new IllegalArgumentException("a page token has " + TOKEN_BYTES + " bytes, not " + token.remaining());
        }
        Page page = new Page(Short.toUnsignedInt(token.getShort()), Short.toUnsignedInt(token.getShort()));
        if (page.size != size) {
            throw new IllegalArgumentException("token limit must be " + size);
        }
        if (page.number == 0) {
            throw new IllegalArgumentException("token page must be greater than zero");
        }
        return page;
    }

    <T> List<T> select(List<T> all) {
        return all.stream().skip((long) size * (number - 1)).limit(size).toList();
    }

    /// The items of this page. An empty page has no members at all.
    <T> ApiAnswer answer(String name, List<T> items, BiConsumer<JsonWriter, T> write) {
        return stream(name, items.size(), select(items).stream().map(item -> out -> {
            JsonWriter json = new JsonWriter();
            write.accept(json, item);
            out.write(json.toByteArray());
        }));
    }

    /// Writes the selected items one at a time.
    ///
    /// @param total the number of items on all pages
    ApiAnswer stream(String name, int total, Stream<ApiAnswer.Body> selected) {
        return new ApiAnswer(200, ApiAnswer.JSON, out -> {
            JsonWriter head = new JsonWriter().open();
            if ((long) size * number < total && number < NUMBER_MAX) {
                head.member(PARAMETER, new Page(size, number + 1).token());
            }
            Iterator<ApiAnswer.Body> items = selected.iterator();
            out.write((items.hasNext() ? head.member(name).raw("[") : head).toByteArray());
            while (items.hasNext()) {
                items.next().writeTo(out);
                out.write(items.hasNext() ? ',' : ']');
            }
            out.write('}');
        });
    }

    private String token() {
        ByteBuffer token = ByteBuffer.allocate(TOKEN_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        token.putShort((short) size).putShort((short) number);
        return Base64.getUrlEncoder().encodeToString(token.array());
    }
}

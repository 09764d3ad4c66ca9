package io.muster.common.bytes;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/// A writer of JSON in the form of Go's `encoding/json`, without spaces. `<`, `>`, `&`, U+2028 and U+2029 are
/// escaped, and bytes that are not text become `\ufffd`.
///
/// The caller must write members and values in a valid order.
public final class JsonWriter {
    private static final String HEX = "0123456789abcdef";

    // RFC 3339 with as many fractional digits as necessary; ISO_INSTANT writes them in groups of three.
    private static final DateTimeFormatter MOMENT = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .appendLiteral('Z')
            .toFormatter(Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final int PIECE = 1 << 16;

    private final ByteWriter out;
    private boolean first = true;

    public JsonWriter() {
        out = new ByteWriter(256);
    }

    /// @param sink the receiver of the text, piece by piece; [#drainTo] passes the last one
    public JsonWriter(ByteSink sink) {
        out = new ByteWriter(PIECE, sink);
    }

    public void drainTo(ByteSink sink) {
        out.drainTo(sink);
    }

    public byte[] toByteArray() {
        return out.toByteArray();
    }

    /// Text that is already JSON.
    public JsonWriter raw(String json) {
        out.utf8(json);
        return this;
    }

    public JsonWriter open() {
        out.octet('{');
        first = true;
        return this;
    }

    public JsonWriter close() {
        out.octet('}');
        first = false;
        return this;
    }

    /// Starts a member. Its value must follow.
    public JsonWriter member(String name) {
        if (!first) {
            out.octet(',');
        }
        first = false;
        out.octet('"').utf8(name).octet('"').octet(':');
        return this;
    }

    public JsonWriter member(String name, String value) {
        return member(name).string(value);
    }

    /// A signed number.
    public JsonWriter member(String name, long value) {
        return member(name).raw(Long.toString(value));
    }

    public JsonWriter unsigned(String name, long value) {
        return member(name).raw(Long.toUnsignedString(value));
    }

    /// A moment in RFC 3339.
    public JsonWriter moment(String name, Instant value) {
        return member(name).raw('"' + MOMENT.format(value) + '"');
    }

    public <T> JsonWriter member(String name, List<T> items, BiConsumer<JsonWriter, T> write) {
        return member(name).list(items, write);
    }

    /// A list, whose items `write` writes one by one.
    public <T> JsonWriter list(List<T> items, BiConsumer<JsonWriter, T> write) {
        raw("[");
        for (Iterator<T> each = items.iterator(); each.hasNext(); ) {
            write.accept(this, each.next());
            if (each.hasNext()) {
                out.octet(',');
            }
        }
        return raw("]");
    }

    public JsonWriter string(String text) {
        out.octet('"');
        int i = 0;
        while (i < text.length()) {
            int plain = i;
            while (i < text.length() && isPlain(text.charAt(i))) {
                i++;
            }
            out.ascii(text, plain, i);
            if (i < text.length()) {
                i += special(text, i);
            }
        }
        out.octet('"');
        return this;
    }

    // Returns the number of chars that it has handled.
    private int special(String text, int i) {
        char c = text.charAt(i);
        if (c >= 0x80 && c != '\u2028' && c != '\u2029' && !Utf8.isLoneSurrogate(text, i)) {
            return out.utf8(text, i);
        }
        escape(c);
        return 1;
    }

    private static boolean isPlain(char c) {
        return c >= ' ' && c < 0x80 && c != '"' && c != '\\' && c != '<' && c != '>' && c != '&';
    }

    private void escape(char c) {
        out.octet('\\');
        switch (c) {
            case '"', '\\' -> out.octet(c);
            case '\n' -> out.octet('n');
            case '\r' -> out.octet('r');
            case '\t' -> out.octet('t');
            default -> {
                int shown = Character.isSurrogate(c) ? 0xFFFD : c;
                out.octet('u');
                for (int shift = 12; shift >= 0; shift -= 4) {
                    out.octet(HEX.charAt((shown >> shift) & 0xF));
                }
            }
        }
    }
}

package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.common.bytes.Utf8;
import io.muster.http.page.Excerpt;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.HexFormat;

/// Any bytes as text that pages and forms preserve. Printable UTF-8 stands for itself; the rest is written as `\\`,
/// `\n`, `\r`, `\t` and `\x00` to `\xff`.
final class Escapes {
    private static final String NAMED = "\\\n\r\t";
    private static final String NAMES = "\\nrt";

    private Escapes() {}

    /// The form that [#parse] reverses. A space at either end is escaped, because nobody would see it.
    static String of(ByteString bytes) {
        String text = escape(bytes, "");
        text = text.startsWith(" ") ? "\\x20" + text.substring(1) : text;
        return text.endsWith(" ") ? text.substring(0, text.length() - 1) + "\\x20" : text;
    }

    /// A line of text for reading only: backslashes and tabs stay as they are.
    static String ofText(ByteString line) {
        return escape(line, "\\\t");
    }

    /// The same as [#of], with a line break after each `\n`, which [#parse] ignores.
    static String ofLines(ByteString bytes) {
        StringBuilder text = new StringBuilder();
        int start = 0;
        for (int i = 0; i < bytes.size(); i++) {
            if (bytes.byteAt(i) == '\n') {
                text.append(of(bytes.substring(start, i + 1))).append('\n');
                start = i + 1;
            }
        }
        return text.append(of(bytes.substring(start))).toString();
    }

    static Result<ByteString> parse(String text) {
        byte[] bytes = Utf8.encode(text.replace("\r", "").replace("\n", ""));
        int size = 0;
        for (int i = 0; i < bytes.length; i++) {
            int name = i + 1 < bytes.length ? NAMES.indexOf(bytes[i + 1]) : -1;
            if (bytes[i] != '\\') {
                bytes[size++] = bytes[i];
            } else if (name >= 0) {
                bytes[size++] = (byte) NAMED.charAt(name);
                i++;
            } else if (i + 3 < bytes.length
                    && bytes[i + 1] == 'x'
                    && HexFormat.isHexDigit(bytes[i + 2])
                    && HexFormat.isHexDigit(bytes[i + 3])) {
                bytes[size++] =
                        (byte) (HexFormat.fromHexDigit(bytes[i + 2]) << 4 | HexFormat.fromHexDigit(bytes[i + 3]));
                i += 3;
            } else {
                String escape = Excerpt.of(Utf8.decode(bytes, i, Math.min(4, bytes.length - i)), 4);
                return new V3Error(
                                V3Error.Code.INVALID_ARGUMENT,
                                "“" + escape
                                        + "” is not a valid escape. Write \\\\ for a backslash, or \\n, \\r, \\t or"
                                        + " \\x00 to \\xff.")
                        .result();
            }
        }
        return Result.of(ByteString.copyFrom(bytes, 0, size));
    }

    private static String escape(ByteString bytes, String kept) {
        StringBuilder text = new StringBuilder();
        Utf8.decode(bytes.toByteArray()).codePoints().forEach(c -> {
            if (kept.indexOf(c) >= 0 || (c != '\\' && isPrintable(c))) {
                text.appendCodePoint(c);
            } else if (NAMED.indexOf(c) >= 0) {
                text.append('\\').append(NAMES.charAt(NAMED.indexOf(c)));
            } else {
                text.append(HexFormat.of().withPrefix("\\x").formatHex(Utf8.encode(Character.toString(c))));
            }
        });
        return text.toString();
    }

    // Invisible characters, and those that reorder text, would let one key pass for another.
    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> c == ' ';
            default -> true;
        };
    }
}

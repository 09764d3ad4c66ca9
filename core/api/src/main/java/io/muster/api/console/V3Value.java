package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.kv.KeyVersion;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/// What a page shows of a v3 value: its text, or a hex dump if it is binary.
///
/// @param cut how much is left out; empty when nothing is
record V3Value(boolean binary, String text, String cut, List<ValueFormat> formats) {
    /// The largest value that a page reads. It is above the default of `--max-request-bytes`.
    static final int BYTES_MAX = 2 << 20;

    private static final int DUMP_BYTES_MAX = 16 << 10;
    private static final int DUMP_WIDTH = 16;

    static V3Value of(KeyVersion version) {
        ByteString value = version.value() == null ? ByteString.EMPTY : version.value();
        boolean binary = !isText(value);
        int shown = binary
                ? Math.min(value.size(), DUMP_BYTES_MAX)
                : characterStart(value, Math.min(value.size(), KeyForm.VALUE_CHARS_MAX));
        String text = binary
                ? dump(value.substring(0, shown))
                : value.substring(0, shown).toStringUtf8();
        int more = version.valueBytes() - shown;
        return new V3Value(
                binary,
                text,
                more > 0 ? KeyRow.count(more, "more byte") : "",
                more > 0 || binary ? List.of() : ValueFormat.of(text));
    }

    /// Whether a value is UTF-8 without other control characters than tabs and line endings.
    static boolean isText(ByteString value) {
        for (int i = 0; i < value.size(); i++) {
            int b = value.byteAt(i) & 0xff;
            if ((b < ' ' && b != '\t' && b != '\n' && b != '\r') || b == 0x7f) {
                return false;
            }
        }
        return value.isValidUtf8();
    }

    /// The nearest position at or before this one that is not inside a UTF-8 sequence.
    static int characterStart(ByteString value, int position) {
        int start = position;
        while (start > Math.max(0, position - 3) && start < value.size() && (value.byteAt(start) & 0xc0) == 0x80) {
            start--;
        }
        return start;
    }

    private static String dump(ByteString value) {
        StringBuilder dump = new StringBuilder();
        for (int offset = 0; offset < value.size(); offset += DUMP_WIDTH) {
            byte[] row = value.substring(offset, Math.min(value.size(), offset + DUMP_WIDTH))
                    .toByteArray();
            dump.append(String.format(
                    Locale.ROOT,
                    "%04x  %-47s  ",
                    offset,
                    HexFormat.ofDelimiter(" ").formatHex(row)));
            for (byte b : row) {
                dump.append(b >= ' ' && b < 0x7f ? (char) b : '.');
            }
            dump.append('\n');
        }
        return dump.toString();
    }
}

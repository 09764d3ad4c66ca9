package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.common.bytes.Utf8;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.kv.KeyVersion;
import org.jspecify.annotations.Nullable;

/// The form for a v3 value.
///
/// @param key in the notation of [Escapes]
/// @param revision the modification that the visitor has seen; 0 when there was no key
/// @param crlf whether lines end as on Windows, which browsers do not keep
/// @param escaped whether the value is in the notation of [Escapes], because a browser would change its bytes
/// @param error why it was rejected; empty at first
record V3Form(String key, long revision, String value, boolean crlf, boolean escaped, String error) {
    // Binary values and JSON have long lines.
    private static final int COLUMNS = 70;
    private static final int WRAPPED_ROWS_MAX = 16;

    /// The form for a new key that starts with these bytes.
    static V3Form in(ByteString prefix) {
        return new V3Form(Escapes.of(prefix), 0, "", false, false, "");
    }

    /// Null if the value is too large. A form never holds part of a value, which a save would store.
    static @Nullable V3Form of(ByteString key, KeyVersion version) {
        ByteString value = version.value();
        if (value == null || value.size() > KeyForm.VALUE_CHARS_MAX) {
            return null;
        }
        boolean plain = V3Value.isText(value) && KeyForm.carries(value.toStringUtf8());
        String text = plain ? value.toStringUtf8() : Escapes.ofLines(value);
        return text.length() > KeyForm.VALUE_CHARS_MAX
                ? null
                : new V3Form(Escapes.of(key), version.mod(), text, plain && text.contains("\r"), !plain, "");
    }

    /// A rejected form as it was sent.
    ///
    /// @param revision what a second attempt replaces
    static V3Form again(ByteString key, long revision, PageFields sent, String error) {
        return new V3Form(
                Escapes.of(key),
                revision,
                sent.asWritten("value"),
                !sent.get("crlf").isEmpty(),
                !sent.get("escaped").isEmpty(),
                error);
    }

    /// Whether a page can repeat a value that was sent. Browsers send each line break as two characters.
    static boolean holds(String sent) {
        return sent.length() <= 2 * KeyForm.VALUE_CHARS_MAX;
    }

    /// The bytes that a sent form stands for.
    static Result<ByteString> bytes(PageFields sent) {
        if (!sent.values().containsKey("value")) {
            return V3Links.invalid("The value is missing or not URL-encoded. Nothing was saved.");
        }
        if (!sent.get("escaped").isEmpty()) {
            return Escapes.parse(sent.asWritten("value"));
        }
        String lines = sent.asWritten("value").replace("\r\n", "\n");
        return Result.of(
                ByteString.copyFrom(Utf8.encode(sent.get("crlf").isEmpty() ? lines : lines.replace("\n", "\r\n"))));
    }

    boolean isNew() {
        return revision == 0;
    }

    long rows() {
        return Math.max(KeyForm.rows(value), Math.min(WRAPPED_ROWS_MAX, value.length() / COLUMNS + 1));
    }
}

package io.muster.api.console;

import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import org.jspecify.annotations.Nullable;

/// The form for a value.
///
/// @param action the address that it is sent to
/// @param isNew whether it makes a key in a directory, which needs a name
/// @param index the change that the visitor has seen last; 0 when there was no key
/// @param crlf whether lines end as on Windows, which browsers do not keep
/// @param open whether it is unfolded
/// @param error why it was not taken; empty at first
record KeyForm(
        String action,
        boolean isNew,
        String index,
        String name,
        String value,
        String ttl,
        boolean crlf,
        boolean open,
        String error) {
    /// The longest value that a page shows in full. A form never holds part of a value, which a save would store.
    static final int VALUE_CHARS_MAX = 100_000;

    private static final int ROWS_LEAST = 3;
    private static final int ROWS_MAX = 24;

    /// The form for what a key holds.
    static KeyForm of(Node node) {
        String value = node.value() == null ? "" : node.value();
        return new KeyForm(
                KeyLink.address(node.key()),
                false,
                Long.toUnsignedString(node.modifiedIndex()),
                "",
                value,
                node.expiration() == null ? "" : Long.toString(Math.max(1, node.ttlSeconds())),
                value.contains("\r"),
                false,
                "");
    }

    /// The form for a key that does not exist.
    static KeyForm missing(Key key) {
        return new KeyForm(KeyLink.address(key), false, "0", "", "", "", false, false, "");
    }

    /// The form for a new key in a directory.
    static KeyForm in(Key directory) {
        return new KeyForm(KeyLink.address(directory), true, "0", "", "", "", false, false, "");
    }

    /// This form as it was sent, if it was refused; null if it cannot hold what was sent.
    static @Nullable KeyForm again(@Nullable KeyForm form, PageFields sent, FormAnswer.@Nullable Refused refused) {
        if (form == null || refused == null) {
            return form;
        }
        // Browsers send each line break as two characters.
        return sent.asWritten("value").length() > 2 * VALUE_CHARS_MAX ? null : form.refilled(sent, refused.reason());
    }

    private KeyForm refilled(PageFields sent, String why) {
        return new KeyForm(
                action,
                isNew,
                index,
                sent.asWritten("name"),
                sent.asWritten("value").replace("\r\n", "\n"),
                sent.get("ttl"),
                crlf,
                true,
                why);
    }

    long rows() {
        return rows(value);
    }

    static long rows(String value) {
        return Math.clamp(value.lines().count() + 1, ROWS_LEAST, ROWS_MAX);
    }

    /// Whether a browser sends a value back as it got it.
    static boolean carries(String value) {
        if (value.length() > VALUE_CHARS_MAX) {
            return false;
        }
        String lines = value.replace("\r\n", "");
        boolean isMixed = lines.contains("\r") || (lines.contains("\n") && lines.length() < value.length());
        return !isMixed
                && value.indexOf('\0') < 0
                && Utf8.withoutLoneSurrogates(value).equals(value);
    }
}

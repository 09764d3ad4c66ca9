package io.muster.http.page;

import io.muster.common.bytes.Utf8;

/// Stored text of any length and any bytes, as a page can show it.
public final class Excerpt {
    private Excerpt() {}

    /// The first characters of a text, with an ellipsis if there are more.
    public static String of(String text, int length) {
        return Utf8.withoutLoneSurrogates(text.length() <= length ? text : text.substring(0, length) + " …");
    }
}

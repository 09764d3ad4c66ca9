package io.muster.api.console;

import io.muster.common.bytes.Utf8;
import io.muster.http.server.PercentEncoding;
import io.muster.http.server.PercentEncoding.MalformedEscape;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/// The fields of a page's query or form.
record PageFields(Map<String, String> values) {
    // Others are skipped, so that a form of a million fields takes no memory.
    private static final Set<String> NAMES = Set.of(
            "action",
            "after",
            "back",
            "before",
            "changes",
            "crlf",
            "end",
            "escaped",
            "from",
            "index",
            "key",
            "name",
            "password",
            "prefix",
            "revision",
            "search",
            "ttl",
            "value");

    // Enough for the longest key as a URL.
    private static final int CHARS_MAX = 40_000;

    /// Reads a query or an urlencoded form. Of a field that comes twice, the first counts; one that cannot be decoded
    /// is left out.
    static PageFields of(@Nullable String encoded) {
        Map<String, String> values = new LinkedHashMap<>();
        for (StringTokenizer pairs = new StringTokenizer(encoded == null ? "" : encoded, "&");
                pairs.hasMoreTokens(); ) {
            String pair = pairs.nextToken();
            int mark = pair.indexOf('=');
            String name = pair.substring(0, Math.max(0, mark));
            if (NAMES.contains(name) && !values.containsKey(name)) {
                try {
                    values.put(name, PercentEncoding.decodeField(pair.substring(mark + 1)));
                } catch (MalformedEscape _) {
                    // written by no browser
                }
            }
        }
        return new PageFields(values);
    }

    /// Why the fields are too long for a page that repeats them; empty if they are not. A value may have any length.
    Optional<String> excess() {
        return values.entrySet().stream()
                .filter(field ->
                        !field.getKey().equals("value") && field.getValue().length() > CHARS_MAX)
                .map(field -> "The field “" + field.getKey() + "” is longer than " + CHARS_MAX + " characters.")
                .findFirst();
    }

    /// A field with an index of the keyspace; 0 when it is missing or invalid.
    long index(String name) {
        String digits = get(name);
        return digits.matches("[0-9]{1,19}") ? Long.parseUnsignedLong(digits) : 0;
    }

    /// A field without blanks around it; empty when it is missing.
    String get(String name) {
        return asWritten(name).strip();
    }

    String asWritten(String name) {
        return values.getOrDefault(name, "");
    }

    /// A value as a query has it, to the byte.
    static String encode(String value) {
        String bytes = new String(Utf8.encode(value), StandardCharsets.ISO_8859_1);
        return URLEncoder.encode(bytes, StandardCharsets.ISO_8859_1);
    }
}

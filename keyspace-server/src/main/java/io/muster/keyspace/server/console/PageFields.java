package io.muster.keyspace.server.console;

import io.muster.keyspace.server.web.PercentEncoding;
import io.muster.keyspace.server.web.PercentEncoding.MalformedEscape;
import io.muster.keyspace.wire.Utf8;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields of a page's query or form.
record PageFields(Map<String, String> values) {
    /// Reads a query or an urlencoded form. Of a field that comes twice, the first counts; one that cannot be decoded
    /// is left out.
    static PageFields of(@Nullable String encoded) {
        Map<String, String> values = new LinkedHashMap<>();
        if (encoded != null) {
            for (String pair : encoded.split("&", -1)) {
                int mark = pair.indexOf('=');
                if (mark > 0) {
                    try {
                        values.putIfAbsent(
                                PercentEncoding.decodeField(pair.substring(0, mark)),
                                PercentEncoding.decodeField(pair.substring(mark + 1)));
                    } catch (MalformedEscape _) {
                        // written by no browser
                    }
                }
            }
        }
        return new PageFields(values);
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

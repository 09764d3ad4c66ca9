package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.http.server.FormBody;
import io.muster.http.server.PercentEncoding;
import io.muster.http.server.PercentEncoding.MalformedEscape;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The fields of a request: those of its body, then those of its query. Of several values, the first one
/// counts.
///
/// A malformed field does not prevent the others from being read, but the form remembers the fault. Names are
/// case-sensitive.
public final class Form {
    // As in Go. Each field takes many times its size in memory.
    private static final int FIELDS_MAX = 10_000;

    private static final String SEMICOLON = "invalid semicolon separator in query";

    private final Map<String, String> first = new HashMap<>();
    private final Dialect dialect;
    private @Nullable String fault;

    private Form(Dialect dialect) {
        this.dialect = dialect;
    }

    /// Reads the fields.
    ///
    /// @param query without its question mark; null when there is none
    public static Form of(FormBody body, @Nullable String query, Dialect dialect) {
        Form form = new Form(dialect);
        form.fault = body.fault().orElse(null);
        form.read(body.fields());
        if (query != null) {
            form.read(query);
        }
        return form;
    }

    /// The fault in the encoding, in etcd's words. A fault in the body comes before one in the query.
    Optional<String> fault() {
        return Optional.ofNullable(fault);
    }

    boolean has(String name) {
        return first.containsKey(name);
    }

    /// The first value of this name; empty when there is none.
    public String value(String name) {
        return first.getOrDefault(name, "");
    }

    private void read(String text) {
        String found = null;
        for (int start = 0; start < text.length(); ) {
            int end = endOfField(text, start);
            String wrong = end > start ? faultOf(text.substring(start, end)) : null;
            // a rejected semicolon is reported before other faults
            if (wrong != null && (found == null || wrong.equals(SEMICOLON))) {
                found = wrong;
            }
            start = end + 1;
        }
        if (fault == null) {
            fault = found;
        }
    }

    private int endOfField(String text, int start) {
        for (int end = start; end < text.length(); end++) {
            char c = text.charAt(end);
            if (c == '&' || (c == ';' && dialect.semicolonsSeparate())) {
                return end;
            }
        }
        return text.length();
    }

    /// Reads a field. Returns its fault, or null.
    private @Nullable String faultOf(String field) {
        if (!dialect.semicolonsSeparate() && field.indexOf(';') >= 0) {
            return SEMICOLON;
        }
        if (first.size() == FIELDS_MAX) {
            return "the form has more than " + FIELDS_MAX + " fields";
        }
        int equals = field.indexOf('=');
        try {
            String name = PercentEncoding.decodeField(equals < 0 ? field : field.substring(0, equals));
            first.putIfAbsent(name, equals < 0 ? "" : PercentEncoding.decodeField(field.substring(equals + 1)));
            return null;
        } catch (MalformedEscape e) {
            return e.getMessage();
        }
    }
}

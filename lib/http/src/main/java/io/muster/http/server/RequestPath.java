package io.muster.http.server;

import io.muster.common.bytes.Utf8;
import io.muster.http.server.PercentEncoding.MalformedEscape;
import io.muster.keyspace.Key;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The decoded path of a request. An encoded slash is a separator like any other.
///
/// @param decoded the path as the client sent it, decoded; starts with a slash
public record RequestPath(String decoded) {
    private static final String UNESCAPED = "-_.~$&+,/:;=@";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /// Decodes a path from the request line.
    ///
    /// @throws IllegalArgumentException when a percent sign is not followed by two hex digits
    public static RequestPath of(String raw) {
        try {
            String decoded = PercentEncoding.decodePath(raw);
            return new RequestPath(decoded.startsWith("/") ? decoded : "/" + decoded);
        } catch (MalformedEscape e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// Whether no segment is empty, `.` or `..`. One slash at the end is allowed.
    public boolean isClean() {
        return cleaned().equals(decoded);
    }

    /// The path without empty and dot segments. A slash at the end stays.
    public String cleaned() {
        String clean = Key.of(decoded).path();
        return decoded.endsWith("/") && clean.length() > 1 ? clean + "/" : clean;
    }

    /// The clean path and a query, as written in a `Location` header.
    ///
    /// @param query without its question mark; null or empty when there is none
    public String location(@Nullable String query) {
        return query == null || query.isEmpty() ? location() : location() + "?" + query;
    }

    /// The clean path, as written in a `Location` header.
    public String location() {
        StringBuilder location = new StringBuilder();
        for (byte b : Utf8.encode(cleaned())) {
            char c = (char) (b & 0xFF);
            if (c < 0x80 && (Character.isLetterOrDigit(c) || UNESCAPED.indexOf(c) >= 0)) {
                location.append(c);
            } else {
                HEX.toHexDigits(location.append('%'), b);
            }
        }
        return location.toString();
    }
}

package io.muster.http.server;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The undecoded target of the request line, split as Go's server does it. A `#` is an ordinary character,
/// and of an absolute URL only the path and the query count.
///
/// @param query without its question mark; null when there is none
public record RequestTarget(String path, @Nullable String query) {
    private static final Pattern OPTION = Pattern.compile(
            "(dir|quorum|recursive|refresh|sorted|stream|wait|prevExist)=(true|false)|(ttl|prevIndex|waitIndex)=\\d{0,20}");

    /// The target of a request, even if Jetty could not parse it.
    public static RequestTarget of(Request request) {
        return request.getConnectionMetaData().getConnection() instanceof VerbatimConnection connection
                ? parse(connection.target())
                : new RequestTarget(
                        request.getHttpURI().getPath(), request.getHttpURI().getQuery());
    }

    /// The host of a request as its client wrote it, unchecked; empty when there is none.
    public static String host(Request request) {
        return VerbatimConnection.host(request);
    }

    /// The target with only those parameters that cannot be a value, a password or a token.
    String forLog() {
        return query == null
                ? path
                : Arrays.stream(query.split("&", -1))
                        .map(parameter -> OPTION.matcher(parameter).matches() ? parameter : "...")
                        .distinct()
                        .collect(Collectors.joining("&", path + "?", ""));
    }

    /// The target as in the request line.
    @Override
    public String toString() {
        return query == null ? path : path + "?" + query;
    }

    static RequestTarget parse(String target) {
        String rest = target.startsWith("/") ? target : withoutAuthority(target);
        int mark = rest.indexOf('?');
        return mark < 0
                ? new RequestTarget(rest, null)
                : new RequestTarget(rest.substring(0, mark), rest.substring(mark + 1));
    }

    private static String withoutAuthority(String target) {
        String lower = target.toLowerCase(Locale.ROOT);
        if (!lower.startsWith("http://") && !lower.startsWith("https://")) {
            return target;
        }
        int authority = target.indexOf("//") + 2;
        int path = target.indexOf('/', authority);
        int mark = target.indexOf('?', authority);
        if (path < 0 || (mark >= 0 && mark < path)) {
            return mark < 0 ? "/" : "/" + target.substring(mark);
        }
        return target.substring(path);
    }
}

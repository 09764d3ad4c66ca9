package io.muster.common.admission;

import java.util.regex.Pattern;

/// The declaration of something that a port serves.
///
/// @param method an HTTP method, or [#ANY_METHOD]
/// @param path a decoded path, in which `{name}` stands for one segment and a final `*` for any rest
public record Route(String method, String path, Audience audience, Body body) {

    public static final String ANY_METHOD = "*";

    private static final Pattern PATH = Pattern.compile("(/([^/{}*\\s]*|\\{\\w+}))*(/\\*)?");

    public Route {
        if (path.isEmpty() || !PATH.matcher(path).matches()) {
            throw new IllegalArgumentException("not a route's path: " + path);
        }
    }

    /// Whether a request is for this route. Allocates nothing.
    public boolean matches(String requestMethod, String requestPath) {
        return (method.equals(ANY_METHOD) || method.equals(requestMethod))
                && match(path.length(), requestPath) == requestPath.length();
    }

    /// The segment that `{name}` stands for, in a path that matches.
    public String segment(String name, String requestPath) {
        int start = match(path.indexOf("{" + name + "}"), requestPath);
        return requestPath.substring(start, segmentEnd(requestPath, start));
    }

    /// The text that `*` stands for, in a path that matches.
    public String rest(String requestPath) {
        return requestPath.substring(match(path.indexOf('*'), requestPath));
    }

    // The number of characters that the pattern's first `length` characters match; -1 if they do not.
    private int match(int length, String requestPath) {
        if (length < 0) {
            throw new IllegalArgumentException(path + " has no such placeholder");
        }
        int at = 0;
        for (int i = 0; i < length; i++) {
            char c = path.charAt(i);
            if (c == '*') {
                return requestPath.length();
            }
            if (at == requestPath.length()) {
                return -1;
            }
            if (c == '{' && requestPath.charAt(at) != '/') {
                at = segmentEnd(requestPath, at);
                i = path.indexOf('}', i);
            } else if (c == requestPath.charAt(at)) {
                at++;
            } else {
                return -1;
            }
        }
        return at;
    }

    private static int segmentEnd(String requestPath, int start) {
        int slash = requestPath.indexOf('/', start);
        return slash < 0 ? requestPath.length() : slash;
    }
}

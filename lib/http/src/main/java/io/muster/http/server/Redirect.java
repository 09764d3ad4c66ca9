package io.muster.http.server;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Redirects that equal those of Go's HTTP server to the byte: 301, and a link in the body for GET requests.
public final class Redirect {
    private static final String HTML = "text/html; charset=utf-8";
    // Jetty sends no larger head.
    private static final int LOCATION_CHARS_MAX = 16_000;

    private Redirect() {}

    /// Redirects to the clean form of the requested path, and keeps the query.
    public static void toClean(RequestPath path, Request request, Response response, Callback callback) {
        to(path.location(RequestTarget.of(request).query()), request, response, callback);
    }

    /// Redirects to any location.
    public static void to(String location, Request request, Response response, Callback callback) {
        if (location.length() > LOCATION_CHARS_MAX) {
            PlainText.send(414, "the URL is too long for a redirect; use a clean path\n", response, callback);
            return;
        }
        response.setStatus(301);
        response.getHeaders().put(HttpHeader.LOCATION, location);
        boolean get = request.getMethod().equals("GET");
        if (get || request.getMethod().equals("HEAD")) {
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, HTML);
        }
        String body = get ? "<a href=\"" + escapeHtml(location) + "\">Moved Permanently</a>.\n\n" : "";
        Content.Sink.write(response, true, body, callback);
    }

    private static String escapeHtml(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&#34;")
                .replace("'", "&#39;");
    }
}

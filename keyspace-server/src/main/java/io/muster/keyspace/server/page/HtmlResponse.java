package io.muster.keyspace.server.page;

import java.util.Map;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// An HTML response. Its headers let a browser run and load only files of this service. The browser tells other
/// hosts nothing of the URL, which may be a secret, and stores no copy.
public final class HtmlResponse {
    // Without a referrer of their own, browsers hide the origin of a form from the service that made it.
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Type",
            "text/html; charset=utf-8",
            "Content-Security-Policy",
            "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self';"
                    + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "same-origin",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cache-Control",
            "no-store",
            "Vary",
            "Accept");

    private HtmlResponse() {}

    public static void answer(int status, String text, Response response, Callback callback) {
        response.setStatus(status);
        HEADERS.forEach((name, value) -> response.getHeaders().put(name, value));
        Content.Sink.write(response, true, text, callback);
    }
}

package io.muster.http.client;

import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An HTTP request.
///
/// @param limit the time limit for the whole response, including its body; null for none
public record WebRequest(
        String method,
        URI url,
        Map<String, String> headers,
        String body,
        @Nullable Duration limit) {
    public WebRequest {
        headers = Map.copyOf(headers);
    }

    public static WebRequest get(URI url) {
        return new WebRequest("GET", url, Map.of(), "", null);
    }

    /// A request with a body, which may be empty.
    ///
    /// @param contentType the type of the body; empty without one
    public static WebRequest of(String method, URI url, String contentType, String body) {
        Map<String, String> headers = contentType.isEmpty() ? Map.of() : Map.of("Content-Type", contentType);
        return new WebRequest(method, url, headers, body, null);
    }

    public WebRequest within(Duration time) {
        return new WebRequest(method, url, headers, body, time);
    }

    public WebRequest with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new WebRequest(method, url, all, body, limit);
    }

    /// The request to send after a redirect; empty when the response is not a redirect.
    Optional<WebRequest> redirected(int status, @Nullable String location) {
        boolean changesMethod = status == 303 || ((status == 301 || status == 302) && method.equals("POST"));
        if (location == null || !(changesMethod || status == 301 || status == 302 || status == 307 || status == 308)) {
            return Optional.empty();
        }
        URI target;
        try {
            target = url.resolve(location);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        if (Authority.isUnix(target)) {
            // A server must not send this client to a local socket.
            return Optional.empty();
        }
        return Optional.of(
                changesMethod && !method.equals("HEAD")
                        ? new WebRequest("GET", target, Map.of(), "", limit)
                        : new WebRequest(method, target, headers, body, limit));
    }
}

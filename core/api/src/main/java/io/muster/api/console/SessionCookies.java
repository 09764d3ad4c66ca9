package io.muster.api.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/// Keeps the credentials of browsers in memory, under random IDs in a cookie. A session ends with its cookie, with the
/// member, and when nobody uses it for half a day.
public final class SessionCookies<T> {
    private static final Duration IDLE = Duration.ofHours(12);
    private static final int OPEN_MAX = 10_000;
    private static final int ID_BYTES = 24;

    private final String cookieName;
    private final SecureRandom random = new SecureRandom();
    private final Cache<String, T> sessions =
            Caffeine.newBuilder().maximumSize(OPEN_MAX).expireAfterAccess(IDLE).build();

    /// @param memberId part of the cookie's name, because browsers send a cookie to all ports of a host
    public SessionCookies(String name, long memberId) {
        this.cookieName = name + "-" + Long.toHexString(memberId);
    }

    /// Begins a session, whose cookie is in the response.
    public void begin(T credentials, Request request, Response response) {
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        String session = Base64.getUrlEncoder().encodeToString(id);
        sessions.put(session, credentials);
        Response.putCookie(response, cookie(session, request));
    }

    /// The ID of a request's open session. Asking keeps the session alive.
    public Optional<String> use(Request request) {
        return id(request).filter(id -> sessions.getIfPresent(id) != null);
    }

    /// The credentials of a session that is still open. Asking does not keep the session alive.
    public Optional<T> peek(String session) {
        return Optional.ofNullable(sessions.policy().getIfPresentQuietly(session));
    }

    /// Ends the session of a request.
    public void end(Request request, Response response) {
        id(request).ifPresent(sessions::invalidate);
        Response.putCookie(
                response, HttpCookie.build(cookie("", request)).maxAge(0).build());
    }

    private Optional<String> id(Request request) {
        return Request.getCookies(request).stream()
                .filter(cookie -> cookie.getName().equals(cookieName))
                .map(HttpCookie::getValue)
                .findFirst();
    }

    private HttpCookie cookie(String session, Request request) {
        return HttpCookie.build(cookieName, session)
                .path("/")
                .httpOnly(true)
                .secure(request.isSecure())
                .sameSite(HttpCookie.SameSite.STRICT)
                .build();
    }
}

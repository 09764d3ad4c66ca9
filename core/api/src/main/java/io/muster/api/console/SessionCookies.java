package io.muster.api.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.muster.common.bytes.Utf8;
import io.muster.common.tls.Digests;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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

    /// Begins a session, whose cookie is in the response, in place of that of the request.
    ///
    /// @param credentials given the means to keep a secret in the new session
    /// @return the name of the session
    public String begin(Function<Seal, T> credentials, Request request, Response response) {
        byte[] bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        String id = Base64.getUrlEncoder().encodeToString(bytes);
        id(request).map(SessionCookies::name).ifPresent(sessions::invalidate);
        sessions.put(name(id), credentials.apply(new Seal(id)));
        Response.putCookie(response, cookie(id, request));
        return name(id);
    }

    /// The name of a request's open session. Asking keeps the session alive.
    public Optional<String> use(Request request) {
        return id(request).map(SessionCookies::name).filter(name -> sessions.getIfPresent(name) != null);
    }

    /// The credentials of a session that is still open. Asking does not keep the session alive.
    public Optional<T> peek(String session) {
        return Optional.ofNullable(sessions.policy().getIfPresentQuietly(session));
    }

    /// Changes the credentials of a session, unless it has ended.
    public void update(String session, UnaryOperator<T> change) {
        sessions.asMap().computeIfPresent(session, (_, credentials) -> change.apply(credentials));
    }

    /// The seal of a request that has a session.
    public Seal seal(Request request) {
        return new Seal(id(request).orElseThrow());
    }

    /// Ends the session of a request.
    public void end(Request request, Response response) {
        id(request).map(SessionCookies::name).ifPresent(sessions::invalidate);
        Response.putCookie(
                response, HttpCookie.build(cookie("", request)).maxAge(0).build());
    }

    // Only the browser keeps the ID.
    private static String name(String id) {
        return Base64.getEncoder().encodeToString(Digests.sha256().digest(Utf8.encode(id)));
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

package io.muster.api.v2;

import io.muster.api.clients.Caller;
import io.muster.api.clients.CallerLookup;
import io.muster.api.clients.RequestTrail;
import io.muster.api.console.Doorkeeper;
import io.muster.api.console.SessionCookies;
import io.muster.api.console.Visitor;
import io.muster.common.bytes.Utf8;
import io.muster.http.server.Exchange;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.reserved.ReservedAccess;
import io.muster.traffic.audit.AuditEvent;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The users who logged in on a page of this member. A session ends with its cookie, with the member, after a change
/// of the password, and when nobody uses it for half a day. It counts for pages alone, never for the APIs.
final class BrowserSessions implements Doorkeeper {
    // bcrypt reads only the start of a password, so a right one may be as long as a form.
    private static final int KEPT_CHARS = 256;

    private final Authenticator authenticator;
    private final V2Rights rights;
    private final V3Admission v3;
    private final BooleanSupplier lacksUsers;
    private final SessionCookies<Login> sessions;

    /// Each API checks the password by itself, so a login to one grants nothing in the other.
    ///
    /// @param known the proof for the v2 pages and for administration; null for none
    /// @param token that for the v3 pages; empty for none
    /// @param untried the sealed password, until the v3 API has checked it; otherwise empty
    private record Login(String name, Caller.@Nullable Known known, String token, String untried) {
        static final Login NONE = new Login("", null, "", "");
    }

    /// @param lacksUsers whether the member is still receiving the users, and so cannot tell who is an administrator
    BrowserSessions(
            Authenticator authenticator, V2Rights rights, V3Admission v3, long memberId, BooleanSupplier lacksUsers) {
        this.v3 = v3;
        this.lacksUsers = lacksUsers;
        this.authenticator = authenticator;
        this.rights = rights;
        this.sessions = new SessionCookies<>("muster", memberId);
    }

    @Override
    public Visitor visitor(Request request) {
        Optional<String> session = sessions.use(request);
        return new Person(rights, caller(request, session), () -> login(session).name());
    }

    @Override
    public Keyspace keyspace(Request request, Key key) {
        return v3.keyspace(request, caller(request, sessions.use(request)).get(), key);
    }

    private Supplier<Caller> caller(Request request, Optional<String> session) {
        Caller caller = CallerLookup.of(Exchange.of(request));
        return login(session).known() == null ? () -> caller : () -> loggedIn(caller, login(session));
    }

    @Override
    public Supplier<Standing> standing(Request request) {
        Optional<String> session = sessions.use(request);
        Exchange exchange = Exchange.of(request);
        Caller caller = CallerLookup.of(exchange);
        Need need = new Need.Administer(exchange);
        return () -> {
            Login login = login(session);
            Caller.Known known = login.known();
            boolean administrator =
                    rights.allows(caller, need) || (known != null && rights.allows(caller.with(known), need));
            return new Standing(login.name(), administrator && !lacksUsers.getAsBoolean());
        };
    }

    // A page that stays open shows nothing more once its visitor has logged out, and does not keep the session alive.
    private Login login(Optional<String> session) {
        return session.flatMap(sessions::peek).orElse(Login.NONE);
    }

    private Caller loggedIn(Caller caller, Login login) {
        Caller.Known known = login.known();
        return known != null && caller.with(known).userIn(rights.access().get()).isPresent()
                ? caller.with(known)
                : caller.with(Caller.GUEST);
    }

    @Override
    public void logIn(
            String name,
            String password,
            Request request,
            Response response,
            Callback callback,
            Consumer<Boolean> service) {
        RequestTrail.of(request).detail(AuditEvent.CLAIMED_USER, name);
        identify(name, password, request, response, callback, caller -> {
            if (caller.login() instanceof Caller.Known known) {
                RequestTrail.of(request).user(known.name());
                String token = earlier(known.name(), request).token();
                var _ = sessions.begin(
                        seal -> new Login(
                                known.name(), known, token, password.length() > KEPT_CHARS ? "" : seal.close(password)),
                        request,
                        response);
            }
            service.accept(caller.login() instanceof Caller.Known);
        });
    }

    @Override
    public void logInAfterV3(
            String name,
            String password,
            String token,
            Request request,
            Response response,
            Callback callback,
            Runnable service) {
        Caller.Known before = earlier(name, request).known();
        String session = sessions.begin(_ -> new Login(name, before, token, ""), request, response);
        identify(name, password, request, response, callback, caller -> {
            // A colon in the v3 name would select another user.
            if (caller.login() instanceof Caller.Known known && known.name().equals(name)) {
                sessions.update(session, _ -> new Login(name, known, token, ""));
            }
            service.run();
        });
    }

    @Override
    public V3Login v3Login(Request request) {
        Login login = login(sessions.use(request));
        return new V3Login(
                login.name(),
                login.token(),
                Optional.of(login.untried()).filter(text -> !text.isEmpty()).map(text -> sessions.seal(request)
                        .open(text)));
    }

    @Override
    public void triedV3(Request request, String token) {
        sessions.use(request)
                .ifPresent(session ->
                        sessions.update(session, login -> new Login(login.name(), login.known(), token, "")));
    }

    // A user with a different password in each API logs in twice, and keeps both.
    private Login earlier(String name, Request request) {
        Login login = login(sessions.use(request));
        return login.name().equals(name) ? login : Login.NONE;
    }

    private void identify(
            String name,
            String password,
            Request request,
            Response response,
            Callback callback,
            Consumer<Caller> service) {
        String pair = Base64.getEncoder().encodeToString(Utf8.encode(name + ":" + password));
        Request shown = new Request.Wrapper(request) {
            private final HttpFields headers =
                    HttpFields.build(request.getHeaders()).put(HttpHeader.AUTHORIZATION, "Basic " + pair);

            @Override
            public HttpFields getHeaders() {
                return headers;
            }
        };
        authenticator.identify(shown, response, callback, service);
    }

    @Override
    public void logOut(Request request, Response response) {
        sessions.end(request, response);
    }

    private record Person(V2Rights rights, Supplier<Caller> caller, Supplier<String> login) implements Visitor {
        @Override
        public String name() {
            return caller.get().sender().user();
        }

        @Override
        public String loggedIn() {
            return login.get();
        }

        @Override
        public boolean isGuarded() {
            return rights.access().get().enabled();
        }

        // A permission for what is in a directory covers the directory with a slash at its end.
        @Override
        public boolean mayRead(Key key, boolean below) {
            Caller now = caller.get();
            return rights.allows(now, new Need.Read(key.path(), key, below))
                    || rights.allows(now, new Need.Read(key.path() + "/", key, below));
        }

        @Override
        public boolean mayWrite(Key key) {
            return rights.allows(caller.get(), Need.toWrite(key));
        }

        @Override
        public boolean mayWriteIn(Key directory) {
            return rights.allows(caller.get(), new Need.WriteIn(directory));
        }

        @Override
        public ReservedAccess reserved() {
            return rights.reservedFor(caller.get());
        }

        @Override
        public List<String> readable() {
            return rights.readable(caller.get());
        }
    }
}

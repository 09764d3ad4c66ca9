package io.muster.api.v2;

import io.muster.api.clients.Caller;
import io.muster.api.clients.Callers;
import io.muster.api.clients.RequestTrail;
import io.muster.api.console.Doorkeeper;
import io.muster.api.console.SessionCookies;
import io.muster.api.console.Visitor;
import io.muster.common.bytes.Utf8;
import io.muster.http.server.Exchange;
import io.muster.keyspace.Key;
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

/// The users who logged in on a page of this member. A session ends with its cookie, with the member, after a change
/// of the password, and when nobody uses it for half a day. It counts for pages alone, never for the APIs.
final class BrowserSessions implements Doorkeeper {
    private final Authenticator authenticator;
    private final V2Rights rights;
    private final BooleanSupplier lacksUsers;
    private final SessionCookies<Caller.Known> sessions;

    /// @param lacksUsers whether the member is still receiving the users, and so cannot tell who is an administrator
    BrowserSessions(Authenticator authenticator, V2Rights rights, long memberId, BooleanSupplier lacksUsers) {
        this.lacksUsers = lacksUsers;
        this.authenticator = authenticator;
        this.rights = rights;
        this.sessions = new SessionCookies<>("muster", memberId);
    }

    @Override
    public Visitor visitor(Request request) {
        Optional<String> session = sessions.use(request);
        Caller caller = Callers.of(Exchange.of(request));
        return new Person(rights, () -> session.map(id -> loggedIn(caller, id)).orElse(caller));
    }

    @Override
    public Supplier<Standing> standing(Request request) {
        Optional<String> session = sessions.use(request);
        Exchange exchange = Exchange.of(request);
        Caller caller = Callers.of(exchange);
        Need need = new Need.Administer(exchange);
        return () -> {
            Optional<Caller.Known> known = session.flatMap(sessions::peek);
            boolean administrator = rights.allows(caller, need)
                    || known.filter(login -> rights.allows(caller.with(login), need))
                            .isPresent();
            return new Standing(known.map(Caller.Known::name).orElse(""), administrator && !lacksUsers.getAsBoolean());
        };
    }

    // A page that stays open shows nothing more once its visitor has logged out, and does not keep the session alive.
    private Caller loggedIn(Caller caller, String session) {
        return sessions.peek(session)
                .map(caller::with)
                .filter(user -> user.userIn(rights.access().get()).isPresent())
                .orElseGet(() -> caller.with(Caller.GUEST));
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
        String pair = Base64.getEncoder().encodeToString(Utf8.encode(name + ":" + password));
        Request shown = new Request.Wrapper(request) {
            private final HttpFields headers =
                    HttpFields.build(request.getHeaders()).put(HttpHeader.AUTHORIZATION, "Basic " + pair);

            @Override
            public HttpFields getHeaders() {
                return headers;
            }
        };
        authenticator.identify(shown, response, callback, caller -> {
            if (caller.login() instanceof Caller.Known known) {
                RequestTrail.of(request).user(known.name());
                sessions.begin(known, request, response);
            }
            service.accept(caller.login() instanceof Caller.Known);
        });
    }

    @Override
    public void logOut(Request request, Response response) {
        sessions.end(request, response);
    }

    private record Person(V2Rights rights, Supplier<Caller> caller) implements Visitor {
        @Override
        public String name() {
            return caller.get().sender().user();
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

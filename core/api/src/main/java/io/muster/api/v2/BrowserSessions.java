package io.muster.api.v2;

import io.muster.api.clients.RequestTrail;
import io.muster.api.console.Doorkeeper;
import io.muster.api.console.SessionCookies;
import io.muster.api.console.Visitor;
import io.muster.common.bytes.Utf8;
import io.muster.http.server.Exchange;
import io.muster.http.tls.Uncertified;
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
    private final BooleanSupplier lacksUsers;
    private final SessionCookies<Caller.Known> sessions;

    /// @param lacksUsers whether the member is still receiving the users, and so cannot tell who is an administrator
    BrowserSessions(Authenticator authenticator, long memberId, BooleanSupplier lacksUsers) {
        this.lacksUsers = lacksUsers;
        this.authenticator = authenticator;
        this.sessions = new SessionCookies<>("muster", memberId);
    }

    @Override
    public Visitor visitor(Request request) {
        Optional<String> session = sessions.use(request);
        if (session.isPresent()) {
            return person(request, () -> user(session.get()));
        }
        Caller caller = Caller.of(Exchange.of(request));
        return person(request, () -> caller);
    }

    private Person person(Request request, Supplier<Caller> caller) {
        return new Person(authenticator, caller, authenticator.reserved().of(request, caller));
    }

    @Override
    public Supplier<Standing> standing(Request request) {
        Optional<String> session = sessions.use(request);
        Exchange exchange = Exchange.of(request);
        boolean certified = Uncertified.refusal(request).isEmpty();
        return () -> {
            Optional<Caller.Known> known = session.flatMap(sessions::peek);
            boolean administrator = known.filter(authenticator::isAdmin).isPresent() || authenticator.isAdmin(exchange);
            return new Standing(
                    known.map(Caller.Known::name).orElse(""), certified && administrator && !lacksUsers.getAsBoolean());
        };
    }

    // A page that stays open shows nothing more once its visitor has logged out, and does not keep the session alive.
    private Caller user(String session) {
        Caller.Known known = sessions.peek(session).orElse(null);
        return known != null && authenticator.isPresent(known) ? known : Caller.GUEST;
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
            if (caller instanceof Caller.Known known) {
                RequestTrail.of(request).user(known.name());
                sessions.begin(known, request, response);
            }
            service.accept(caller instanceof Caller.Known);
        });
    }

    @Override
    public void logOut(Request request, Response response) {
        sessions.end(request, response);
    }

    private record Person(Authenticator authenticator, Supplier<Caller> caller, Supplier<ReservedAccess> reservations)
            implements Visitor {
        @Override
        public String name() {
            return caller.get() instanceof Caller.Known known ? known.name() : "";
        }

        @Override
        public boolean isGuarded() {
            return authenticator.isOn();
        }

        // A permission for what is in a directory covers the directory with a slash at its end.
        @Override
        public boolean mayRead(Key key, boolean below) {
            return reserved().barsRead(key, below).isEmpty()
                    && (authenticator.admits(caller.get(), key.path(), false, below)
                            || authenticator.admits(caller.get(), key.path() + "/", false, below));
        }

        @Override
        public boolean mayWrite(Key key) {
            return reserved().barsWrite(key, false).isEmpty()
                    && authenticator.admits(caller.get(), key.path(), true, false);
        }

        @Override
        public boolean mayWriteIn(Key directory) {
            return reserved().barsWriteIn(directory).isEmpty()
                    && authenticator.admits(caller.get(), directory.path() + "/", true, false);
        }

        @Override
        public ReservedAccess reserved() {
            return reservations.get();
        }

        @Override
        public List<String> readable() {
            return authenticator.readable(caller.get());
        }
    }
}

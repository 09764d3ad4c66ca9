package io.muster.api.v2;

import io.muster.api.PasswordGuesses;
import io.muster.api.Passwords;
import io.muster.api.clients.Caller;
import io.muster.api.clients.CallerLookup;
import io.muster.api.v3.port.V3Port.TokenUser;
import io.muster.common.admission.Audience;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.PlainText;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Checks the credentials of a port's requests without holding a thread. [V2Rights] checks the permissions later,
/// against the state at that time. Source: `auth_api.md` of etcd 2.3.
public final class Authenticator implements Gatekeeper, AutoCloseable {
    private static final Forbidden NEEDS_SECRET = new Forbidden(
            "this request needs the cluster secret; use --cluster-secret-file and the https URL of a member, not of a proxy");

    private static final String SHOWN = Shown.class.getName();
    private static final String TOO_MANY_CHECKS = "too many passwords of this user are being checked; try again\n";
    private static final String TOO_MANY_GUESSES =
            "too many wrong passwords of this user came from your address; try again in a moment\n";

    /// A proven `Authorization` header of a connection, with its user.
    private record Shown(String header, Caller.Known login) {}

    /// Checks v3's tokens.
    interface Tokens {
        Tokens NONE = (_, _) -> CompletableFuture.completedFuture(new TokenUser("", false));

        /// Must not block.
        CompletableFuture<TokenUser> userOf(String token, Caller caller);
    }

    private final V2Rights rights;
    private final Passwords passwords;
    private final Tokens tokens;

    Authenticator(V2Rights rights, Passwords passwords, Tokens tokens) {
        this.rights = rights;
        this.passwords = passwords;
        this.tokens = tokens;
    }

    /// An authenticator that shares nothing with that of the client port.
    ///
    /// @param access the current state, called from any thread
    public static Authenticator of(Supplier<Access> access, Supplier<Access> v3Roots) {
        return new Authenticator(
                new V2Rights(access, v3Roots, List::of, false),
                new Passwords(InstantSource.system(), Passwords.COST),
                Tokens.NONE);
    }

    @Override
    public void close() {
        passwords.close();
    }

    @Override
    public Set<Audience> audiences() {
        return Set.of(Audience.ANYONE, Audience.ANYONE_IDENTIFIED, Audience.KEY_USERS, Audience.ADMIN);
    }

    @Override
    public void identify(Exchange exchange) {
        Access users = exchange.route().audience() == Audience.KEY_USERS
                ? rights.access().get()
                : rights.administratorsOf(exchange.route().path());
        identify(users, exchange.request(), exchange.response(), exchange.callback(), exchange);
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        return rights.allows(CallerLookup.of(exchange), new Need.Administer(exchange));
    }

    @Override
    public void deny(Exchange exchange) {
        Forbidden reason = exchange.route().audience() == Audience.SECRET_HOLDERS
                ? NEEDS_SECRET
                : rights.check(CallerLookup.of(exchange), new Need.Administer(exchange))
                        .orElse(Forbidden.CREDENTIALS);
        reason.send(exchange);
    }

    /// Serves a request once its caller is known. That is at once if no password must be checked, otherwise
    /// later on the thread that serves the connection.
    ///
    /// While v2 auth is disabled, the root users of v3 are known instead.
    ///
    /// @param service must not block
    void identify(Request request, Response response, Callback callback, Consumer<? super Caller> service) {
        identify(rights.administrators(), request, response, callback, service);
    }

    private void identify(
            Access users, Request request, Response response, Callback callback, Consumer<? super Caller> service) {
        Caller caller = CallerLookup.of(request);
        CompletableFuture<Caller.Login> login = login(users, caller, request);
        if (login.isDone() && !login.isCompletedExceptionally()) {
            service.accept(caller.with(login.join()));
            return;
        }
        var _ = login.whenComplete((checked, fault) -> {
            if (checked != null) {
                ClientConnector.runWhereServed(request, () -> service.accept(caller.with(checked)));
            } else if (fault != null && fault.getCause() instanceof PasswordGuesses.TooMany) {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, Long.toString(PasswordGuesses.PAUSE.toSeconds()));
                PlainText.send(429, TOO_MANY_GUESSES, response, callback);
            } else if (fault != null && fault.getCause() instanceof RejectedExecutionException) {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
                PlainText.send(503, TOO_MANY_CHECKS, response, callback);
            } else {
                callback.failed(fault);
            }
        });
    }

    private CompletableFuture<Caller.Login> login(Access users, Caller caller, Request request) {
        String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        if (header == null || header.isEmpty()) {
            // A client with a certificate is the user that the certificate names, if that user exists.
            return CompletableFuture.completedFuture(
                    users.enabled() ? known(users.user(caller.certifiedUser()), Caller.GUEST) : Caller.GUEST);
        }
        // A client that has proven its password on this connection is still served while another client at
        // the same address guesses. A different header ends that, because behind some proxies a connection
        // has many users.
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (connection.getAttribute(SHOWN) instanceof Shown shown
                && shown.header().equals(header)
                && caller.with(shown.login()).userIn(users).isPresent()) {
            return CompletableFuture.completedFuture(shown.login());
        }
        connection.removeAttribute(SHOWN);
        if (!users.enabled()) {
            return CompletableFuture.completedFuture(Caller.STRANGER);
        }
        Optional<BasicCredentials> credentials = BasicCredentials.of(header);
        // The users are v3's roots unless v2 has authentication.
        if (credentials.isEmpty() && !rights.access().get().enabled()) {
            return tokens.userOf(header, caller).thenApply(this::loginOf);
        }
        Optional<User> user = credentials.flatMap(given -> users.user(given.name()));
        if (user.isEmpty()) {
            return CompletableFuture.completedFuture(Caller.STRANGER);
        }
        Caller.Known known = new Caller.Known(user.get());
        return passwords
                .fits(user.get(), credentials.get().password(), caller.sender())
                .thenApply(fits -> {
                    if (fits) {
                        connection.setAttribute(SHOWN, new Shown(header, known));
                    }
                    return fits ? known : Caller.STRANGER;
                });
    }

    private Caller.Login loginOf(TokenUser token) {
        Caller.Login denied = new Caller.Stranger(token.name());
        return token.isRoot() ? known(rights.v3Roots().get().user(token.name()), denied) : denied;
    }

    private static Caller.Login known(Optional<User> user, Caller.Login otherwise) {
        return user.<Caller.Login>map(Caller.Known::new).orElse(otherwise);
    }
}

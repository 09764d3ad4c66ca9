package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.PasswordGuesses;
import io.muster.api.Passwords;
import io.muster.api.keys.KeyRequest;
import io.muster.common.admission.Audience;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.PlainText;
import io.muster.http.server.Routes;
import io.muster.http.tls.RequestCertificates;
import io.muster.keyspace.Key;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The access control of a port. It identifies the sender of a request without holding a thread. The
/// permissions are checked later, against the state at that time. While access control is off, this costs one
/// look at the state. Source: `auth_api.md` of etcd 2.3.
public final class Authenticator implements Gatekeeper, AutoCloseable {

    private static final String NEEDS_SECRET =
            "this request needs the cluster secret; use --cluster-secret-file and the https URL of a member, not of a proxy";
    private static final String SHOWN = Shown.class.getName();
    private static final String TOO_MANY_CHECKS = "too many passwords of this user are being checked; try again\n";

    private static final String TOO_MANY_GUESSES =
            "too many wrong passwords of this user came from your address; try again in a moment\n";

    /// A proven `Authorization` header of a connection, with its user.
    private record Shown(String header, Caller.Known caller) {}

    private final Supplier<Access> access;
    private final Supplier<Access> v3Roots;
    private final Passwords passwords;
    private final ReservedGuard reserved;

    /// @param access the current state, called from any thread
    /// @param v3Roots the administrators while v2 auth is disabled
    Authenticator(
            Supplier<Access> access, Supplier<Access> v3Roots, Supplier<List<Key>> reserved, Passwords passwords) {
        this.reserved = new ReservedGuard(reserved, access);
        this.v3Roots = v3Roots;
        this.access = access;
        this.passwords = passwords;
    }

    /// An authenticator that shares nothing with that of the client port.
    ///
    /// @param access the current state, called from any thread
    public static Authenticator of(Supplier<Access> access, Supplier<Access> v3Roots) {
        return new Authenticator(access, v3Roots, List::of, new Passwords(InstantSource.system(), Passwords.COST));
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
        Access users = exchange.route().audience() == Audience.KEY_USERS ? access.get() : administrators(exchange);
        identify(users, exchange.request(), exchange.response(), exchange.callback(), exchange);
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        Access now = administrators(exchange);
        if (!now.enabled()) {
            return !reserved.barsRoute(exchange);
        }
        return exchange.caller() instanceof Caller.Known known
                && user(known, now)
                        .filter(user -> user.roleNames().contains(Role.ROOT))
                        .isPresent();
    }

    @Override
    public void deny(Exchange exchange) {
        boolean lacksSecret = exchange.route().audience() == Audience.SECRET_HOLDERS;
        boolean needsRoot = !lacksSecret && !administrators(exchange).enabled();
        String message = lacksSecret ? NEEDS_SECRET : needsRoot ? ReservedGuard.NEEDS_ROOT : "Insufficient credentials";
        exchange.response().setStatus(lacksSecret || needsRoot ? 403 : 401);
        exchange.response().getHeaders().put(HttpHeader.CONTENT_TYPE, Routes.JSON);
        Content.Sink.write(exchange.response(), true, "{\"message\":\"" + message + "\"}", exchange.callback());
    }

    /// Whether a user has the root role at present, in the API whose users are the administrators.
    boolean isAdmin(Caller.Known known) {
        return user(known, administrators())
                .filter(user -> user.roleNames().contains(Role.ROOT))
                .isPresent();
    }

    /// Serves a request once its sender is known. That is at once if no password must be checked, otherwise
    /// later on the thread that serves the connection.
    ///
    /// While v2 auth is disabled, the root users of v3 are known instead.
    ///
    /// @param service must not block
    void identify(Request request, Response response, Callback callback, Consumer<? super Caller> service) {
        identify(administrators(), request, response, callback, service);
    }

    private void identify(
            Access users, Request request, Response response, Callback callback, Consumer<? super Caller> service) {
        CompletableFuture<Caller> caller =
                caller(users, request, request.getHeaders().get(HttpHeader.AUTHORIZATION));
        if (caller.isDone() && !caller.isCompletedExceptionally()) {
            service.accept(caller.join());
            return;
        }
        var _ = caller.whenComplete((known, fault) -> {
            if (known != null) {
                ClientConnector.runWhereServed(request, () -> service.accept(known));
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

    /// Whether the caller may do this to a key at present.
    ///
    /// @param path the key as the client wrote it
    boolean admits(Caller caller, String path, KeyRequest asked) {
        return admits(caller, path, asked instanceof KeyRequest.Write, isRecursive(asked));
    }

    /// @param recursive whether it also concerns everything below the key
    boolean admits(Caller caller, String path, boolean writes, boolean recursive) {
        Access now = access.get();
        if (!now.enabled()) {
            return true;
        }
        return switch (caller) {
            case Caller.Guest _ -> now.allowsGuest(path, writes);
            case Caller.Known known ->
                user(known, now)
                        .filter(user -> now.allows(user, path, writes, recursive))
                        .isPresent();
            case Caller.Stranger _ -> false;
        };
    }

    /// Whether the caller may write a key at present.
    boolean mayWrite(Context context, String path) {
        return admits(Caller.of(Exchange.of(context)), path, true, false);
    }

    /// The patterns of the keys that the caller may read at present.
    List<String> readable(Caller caller) {
        Access now = access.get();
        List<String> roles =
                switch (caller) {
                    case Caller.Guest _ -> List.of(Role.GUEST);
                    case Caller.Known known ->
                        user(known, now).map(User::roleNames).orElse(List.of());
                    case Caller.Stranger _ -> List.of();
                };
        return roles.stream()
                .flatMap(name -> now.role(name).stream())
                .flatMap(role -> role.permissions().reading().stream())
                .distinct()
                .toList();
    }

    ReservedGuard reserved() {
        return reserved;
    }

    boolean isOn() {
        return access.get().enabled();
    }

    /// Whether the caller is still a user with the same password.
    boolean isPresent(Caller.Known known) {
        return user(known, access.get()).isPresent();
    }

    private Access administrators() {
        Access v2 = access.get();
        return v2.enabled() ? v2 : v3Roots.get();
    }

    private Access administrators(Exchange exchange) {
        Access v2 = access.get();
        if (v2.enabled()) {
            return v2;
        }
        Access roots = v3Roots.get();
        // For this route, CatchUpGate has waited until the v3 store is as current as it gets without a quorum.
        return FirstStartApi.serves(exchange) && V3Roots.UNKNOWN.equals(roots) ? Access.NONE : roots;
    }

    private CompletableFuture<Caller> caller(Access now, Request request, @Nullable String header) {
        if (header == null || header.isEmpty()) {
            return CompletableFuture.completedFuture(now.enabled() ? shown(request, now) : Caller.GUEST);
        }
        // A client that has proven its password on this connection is still served while another client at
        // the same address guesses. A different header ends that, because behind some proxies a connection
        // has many users.
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (connection.getAttribute(SHOWN) instanceof Shown shown
                && shown.header().equals(header)
                && user(shown.caller(), now).isPresent()) {
            return CompletableFuture.completedFuture(shown.caller());
        }
        connection.removeAttribute(SHOWN);
        Optional<BasicCredentials> credentials = now.enabled() ? BasicCredentials.of(header) : Optional.empty();
        Optional<User> user = credentials.flatMap(given -> now.user(given.name()));
        if (user.isEmpty()) {
            return CompletableFuture.completedFuture(Caller.STRANGER);
        }
        Caller.Known known = new Caller.Known(user.get().name(), user.get().passwordHash());
        return passwords
                .fits(user.get(), credentials.get().password(), address(request))
                .thenApply(fits -> {
                    if (fits) {
                        connection.setAttribute(SHOWN, new Shown(header, known));
                    }
                    return fits ? known : Caller.STRANGER;
                });
    }

    private static InetAddress address(Request request) {
        return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress client
                ? client.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    // A client with a certificate is the user that the certificate names, if that user exists.
    private static Caller shown(Request request, Access now) {

        Optional<User> user = RequestCertificates.userName(request).flatMap(now::user);
        return user.isPresent() ? new Caller.Known(user.get().name(), user.get().passwordHash()) : Caller.GUEST;
    }

    static Optional<User> user(Caller.Known known, Access now) {
        return now.user(known.name()).filter(user -> user.passwordHash().equals(known.passwordHash()));
    }

    static boolean isRecursive(KeyRequest asked) {
        return switch (asked) {
            case KeyRequest.Write write -> write.recursive();
            case KeyRequest.Fetch fetch -> fetch.read().recursive();
            case KeyRequest.Follow follow -> follow.follow().recursive();
            case KeyRequest.Refused _ -> false;
        };
    }
}

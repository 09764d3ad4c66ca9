package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.Passwords;
import io.muster.api.keys.LargeResponse;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.bytes.ByteSink;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.http.tls.Uncertified;
import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.V3Outcome;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.AccessVerdict;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.keyspace.wire.AccessAnswerJson;
import io.muster.keyspace.wire.AccessRequestJson;
import io.muster.keyspace.wire.AccessRequestJson.UserRequest;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.member.MemberView;
import io.muster.member.users.CopiesInV3;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The API of users, roles and the switch of access control: `/v2/auth`. The form of a request is checked
/// here. The log decides whether the change is allowed. Source: `auth_api.md` of etcd 2.3; the order of the
/// checks follows its recorded responses.
final class AuthApi {
    static final String PREFIX = "/v2/auth";
    private static final Logger LOG = LoggerFactory.getLogger(AuthApi.class);
    private static final String METHODS = "GET,PUT,DELETE";

    private final MemberView member;
    private final Passwords passwords;
    private final BooleanSupplier dual;

    /// @param dual whether the cluster is dual, and this member serves v3
    AuthApi(MemberView member, Passwords passwords, BooleanSupplier dual) {
        this.dual = dual;
        this.member = member;
        this.passwords = passwords;
    }

    void addTo(Routes routes) {
        routes.servePublicReads(PREFIX + "/enable", METHODS, this::enable);
        serveNamed(routes, PREFIX + "/users", AccessAnswerJson::users, this::user);
        serveNamed(routes, PREFIX + "/roles", AccessAnswerJson::roles, this::role);
    }

    /// The handlers of one user or role.
    private interface Named {
        void serve(Context context, String name);
    }

    private void serveNamed(Routes routes, String path, BiConsumer<Access, ByteSink> list, Named named) {
        for (String collection : List.of(path, path + "/")) {
            routes.serve(collection, "GET", Audience.ADMIN, context -> {
                identify(context);
                Routes.stream(
                        context.contentType(Routes.JSON), out -> list.accept(member.access(), LargeResponse.sink(out)));
            });
        }
        for (String item : List.of(path + "/{name}", path + "/{name}/")) {
            routes.serve(item, METHODS, Audience.ADMIN, Body.JSON, context -> {
                identify(context);
                named.serve(context, Exchange.of(context).segment("name"));
            });
        }
        routes.addBlocking(
                new Route(Route.ANY_METHOD, path + "/*", Audience.ANYONE, Body.IGNORED),
                context -> Routes.message(context, 400, "Invalid path"));
    }

    private void enable(Context context) {
        identify(context);
        switch (context.method().name()) {
            case "GET" ->
                json(context, 200, AccessAnswerJson.enabled(member.access().enabled()));
            case "PUT" -> change(context, new AccessChange.Enable());
            default -> change(context, new AccessChange.Disable());
        }
    }

    private void user(Context context, String name) {
        switch (context.method().name()) {
            case "GET" -> showUser(context, name);
            case "PUT" -> putUser(context, name);
            default -> change(context, new AccessChange.DeleteUser(name));
        }
    }

    private void showUser(Context context, String name) {
        Access access = member.access();
        Optional<User> user = access.user(name);
        Optional<String> missing = user.stream()
                .flatMap(found -> found.roleNames().stream())
                .filter(role -> access.role(role).isEmpty())
                .findFirst();
        if (user.isEmpty()) {
            answer(context, AccessVerdict.noSuchUser(name));
        } else if (missing.isPresent()) {
            answer(context, AccessVerdict.noSuchRole(missing.get()));
        } else {
            List<Role> roles = user.get().roleNames().stream()
                    .flatMap(role -> access.role(role).stream())
                    .toList();
            json(context, 200, AccessAnswerJson.user(user.get(), roles));
        }
    }

    private void putUser(Context context, String name) {
        UserRequest asked;
        try {
            asked = AccessRequestJson.readUser(context.bodyAsBytes());
        } catch (MalformedBytesException e) {
            Routes.message(context, 400, "Invalid JSON in request body.");
            return;
        }
        boolean updates = !asked.grant().isEmpty() || !asked.revoke().isEmpty();
        if (!asked.name().equals(name)) {
            Routes.message(context, 400, "User JSON name does not match the name in the URL");
        } else if (updates && asked.roles() != null && !asked.roles().isEmpty()) {
            Routes.message(context, 400, "User JSON contains both roles and grant/revoke");
        } else {
            Exchange exchange = Exchange.of(context);
            Routes.respondWhen(
                    context,
                    hashed(asked.password())
                            .thenCompose(hash -> propose(
                                    exchange,
                                    updates
                                            ? new AccessChange.UpdateUser(name, hash, asked.grant(), asked.revoke())
                                            : new AccessChange.PutUser(name, hash, asked.roles()))),
                    outcome -> answer(context, outcome));
        }
    }

    private CompletableFuture<String> hashed(String password) {
        return password.isEmpty() ? CompletableFuture.completedFuture("") : passwords.hash(password);
    }

    private void role(Context context, String name) {
        switch (context.method().name()) {
            case "GET" ->
                member.access()
                        .role(name)
                        .ifPresentOrElse(
                                role -> json(context, 200, AccessAnswerJson.role(role)),
                                () -> answer(context, AccessVerdict.noSuchRole(name)));
            case "PUT" -> putRole(context, name);
            default -> change(context, new AccessChange.DeleteRole(name));
        }
    }

    private void putRole(Context context, String name) {
        Role asked;
        try {
            asked = AccessRequestJson.readRole(context.bodyAsBytes());
        } catch (MalformedBytesException e) {
            Routes.message(context, 400, "Invalid JSON in request body.");
            return;
        }
        Permissions grant = asked.grant() == null ? Permissions.NONE : asked.grant();
        Permissions revoke = asked.revoke() == null ? Permissions.NONE : asked.revoke();
        if (!asked.name().equals(name)) {
            Routes.message(context, 400, "Role JSON name does not match the name in the URL");
        } else if (grant.isEmpty() && revoke.isEmpty()) {
            change(context, new AccessChange.CreateRole(asked));
        } else if (!asked.permissions().isEmpty()) {
            Routes.message(context, 400, "Role JSON contains both permissions and grant/revoke");
        } else {
            change(context, new AccessChange.UpdateRole(name, grant, revoke));
        }
    }

    private void change(Context context, AccessChange change) {
        Routes.respondWhen(context, propose(Exchange.of(context), change), outcome -> answer(context, outcome));
    }

    private CompletableFuture<CommandOutcome> propose(Exchange exchange, AccessChange change) {
        return new AdminChange(member, exchange).propose(() -> {
            boolean inBoth = dual.getAsBoolean()
                    && ApiUse.IN_BOTH.equals(exchange.request().getHttpURI().getQuery())
                    && Uncertified.refusal(exchange.request()).isEmpty();
            // A member that serves only v2 must not load v3.
            return inBoth || member.v3InUse().isDone()
                    ? new CopiesInV3(member, dual.getAsBoolean(), text -> tell(exchange, text)).change(change, inBoth)
                    : member.change(change);
        });
    }

    private static void tell(Exchange exchange, String notice) {
        LOG.info("{}", notice);
        exchange.response().getHeaders().put(ApiUse.NOTICE_HEADER, notice);
    }

    private static void answer(Context context, CommandOutcome outcome) {
        switch (outcome) {
            case AccessOutcome decided -> answer(context, decided.verdict());
            case Failure failure -> AdminChange.refuse(context, failure);
            case Event _, MembershipOutcome _, V3Outcome _ ->
                throw new IllegalStateException("no answer about access: " + outcome);
        }
    }

    private static void answer(Context context, AccessVerdict verdict) {
        int status =
                switch (verdict) {
                    case AccessVerdict.Done _ -> 200;
                    case AccessVerdict.UserIs is -> is.created() ? 201 : 200;
                    case AccessVerdict.RoleIs is -> is.created() ? 201 : 200;
                    case AccessVerdict.Refused refused -> refused.status();
                };
        json(context, status, AccessAnswerJson.write(verdict));
    }

    private void identify(Context context) {
        context.header("X-Etcd-Cluster-Id", Long.toHexString(member.clusterId()));
    }

    private static void json(Context context, int status, byte[] body) {
        context.status(status).contentType(Routes.JSON).result(body);
    }
}

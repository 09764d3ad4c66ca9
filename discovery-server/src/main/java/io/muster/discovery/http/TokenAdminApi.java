package io.muster.discovery.http;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.discovery.registry.ClusterSize;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.RegistryUnavailable;
import io.muster.discovery.registry.Token;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import java.util.List;
import java.util.Optional;

/// The administrator's API below `/admin/tokens`. Each request needs the secret in its header `Authorization:
/// Bearer ...`. Answers are JSON, and errors have etcd's form.
public final class TokenAdminApi {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;

    private final Registry registry;
    private final ViewSender views;

    public TokenAdminApi(Registry registry, ViewSender views) {
        this.registry = registry;
        this.views = views;
    }

    /// Adds the routes.
    ///
    /// @param form the body that a request may have
    public void addTo(Routes routes, Body form) {
        String one = "/admin/tokens/{token}";
        for (String method : List.of("GET", "HEAD")) {
            routes.addBlocking(admin(method, "/admin/tokens", Body.IGNORED), this::list);
            routes.addBlocking(admin(method, one, Body.IGNORED), onToken(this::show));
        }
        routes.addBlocking(admin("PUT", one, form), onToken(this::resize));
        routes.addBlocking(
                admin("DELETE", one, Body.IGNORED),
                onToken((context, token) ->
                        done(context, registry.administration().delete(token))));
        routes.addBlocking(admin("POST", one + "/expire", Body.IGNORED), onToken((context, token) -> {
            if (done(context, registry.administration().expire(token))) {
                show(context, token);
            }
        }));
        routes.addBlocking(admin("DELETE", one + "/members/{id}", Body.IGNORED), onToken((context, token) -> {
            if (done(
                    context,
                    registry.administration()
                            .removeMember(token, Exchange.of(context).segment("id")))) {
                show(context, token);
            }
        }));
        routes.addBlocking(admin("DELETE", one + "/cluster", Body.IGNORED), onToken((context, token) -> {
            if (done(context, registry.administration().resetCluster(token))
                    && registry.view(token).isPresent()) {
                show(context, token);
            }
        }));
        routes.add(admin(Route.ANY_METHOD, "/admin/*", Body.IGNORED), PlainResponse::notFound);
    }

    private static Route admin(String method, String path, Body body) {
        return new Route(method, path, Audience.ADMIN, body);
    }

    private interface OnToken {
        void serve(Context context, Token token) throws RegistryUnavailable;
    }

    private Handler onToken(OnToken handler) {
        return context -> {
            String name = Exchange.of(context).segment("token");
            try {
                handler.serve(context, registry.resolve(new Token(name)).token());
            } catch (IllegalArgumentException e) {
                refuse(context, ErrorCode.INVALID_FIELD, String.valueOf(e.getMessage()));
            }
        };
    }

    private void list(Context context) throws RegistryUnavailable {
        Optional<Token> after = Optional.ofNullable(context.queryParam("after")).map(Token::new);
        int limit = limit(Optional.ofNullable(context.queryParam("limit")).orElse(""));
        if (limit < 1) {
            refuse(context, ErrorCode.INVALID_FIELD, "limit must be a number from 1 to " + LIMIT_MAX);
            return;
        }
        views.send(
                context,
                () -> Optional.of(TokenViewJson.of(registry.administration().list(after, limit))));
    }

    private static int limit(String text) {
        if (text.isEmpty()) {
            return LIMIT_DEFAULT;
        }
        boolean number = text.matches("[0-9]{1,4}");
        return number && Integer.parseInt(text) <= LIMIT_MAX ? Integer.parseInt(text) : 0;
    }

    private void resize(Context context, Token token) throws RegistryUnavailable {
        String size = RequestForm.ofAnyType(Exchange.of(context)).value("size");
        try {
            if (size.isEmpty()) {
                throw new ClusterSize.Refused("the new size is missing: add size=N");
            }
            if (done(context, registry.administration().resize(token, ClusterSize.parse(size, false)))) {
                show(context, token);
            }
        } catch (ClusterSize.Refused refused) {
            refuse(context, ErrorCode.INVALID_FIELD, refused.line());
        }
    }

    private static boolean done(Context context, boolean found) {
        if (found) {
            context.status(204);
        } else {
            refuse(context, ErrorCode.KEY_NOT_FOUND, context.path());
        }
        return found;
    }

    private void show(Context context, Token token) throws RegistryUnavailable {
        if (!views.send(context, () -> registry.view(token).map(TokenViewJson::of))) {
            refuse(context, ErrorCode.KEY_NOT_FOUND, context.path());
        }
    }

    private static void refuse(Context context, ErrorCode code, String reason) {
        PlainResponse.failure(context, new Failure(code, reason, 0));
    }
}

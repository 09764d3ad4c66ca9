package io.muster.discovery.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.muster.discovery.edge.Invitation;
import io.muster.discovery.edge.PublicUrl;
import io.muster.discovery.registry.BootReportStore;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.RegistryUnavailable;
import io.muster.discovery.registry.Token;
import io.muster.discovery.registry.TokenView;
import io.muster.discovery.registry.TokenView.BootReport;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.wire.Utf8;
import java.time.InstantSource;
import java.util.Optional;

/// The endpoints `/TOKEN/_status`, and `/TOKEN/_report/ID` for a node's boot report. The original has neither.
/// Their names are hidden ones, which its clients do not use.
public final class TokenStatusApi {
    private final Registry registry;
    private final PublicUrl publicUrl;
    private final InstantSource clock;

    public TokenStatusApi(Registry registry, PublicUrl publicUrl, InstantSource clock) {
        this.registry = registry;
        this.publicUrl = publicUrl;
        this.clock = clock;
    }

    public void addTo(RoutesConfig routes) {
        routes.get("/{token}/_status", context -> {
            Optional<Registry.ResolvedToken> named = named(context);
            Optional<TokenView> view =
                    named.isPresent() ? registry.view(named.get().token()) : Optional.empty();
            if (view.isPresent()) {
                context.contentType(PlainResponse.JSON)
                        .result(
                                named.get().mayRegister()
                                        ? TokenViewJson.write(view.get(), invitation(context))
                                        : TokenViewJson.write(view.get()));
            } else {
                PlainResponse.failure(context, unknown(context));
            }
        });
        routes.get("/{token}/_report/{id}", context -> {
            Optional<Registry.ResolvedToken> named = named(context);
            Optional<BootReport> report = named.isPresent()
                    ? registry.reports().find(named.get().token(), context.pathParam("id"))
                    : Optional.empty();
            if (report.isPresent()) {
                context.contentType(PlainResponse.TEXT).result(report.get().text());
            } else {
                PlainResponse.failure(context, unknown(context));
            }
        });
        routes.put("/{token}/_report/{id}", this::take);
        routes.post("/{token}/_report/{id}", this::take);
        routes.exception(
                RegistryUnavailable.class,
                (e, context) -> PlainResponse.failure(
                        context, new Failure(ErrorCode.RAFT_INTERNAL, String.valueOf(e.getMessage()), 0)));
    }

    private void take(Context context) throws RegistryUnavailable {
        Optional<Registry.ResolvedToken> named = named(context);
        if (named.isEmpty()) {
            PlainResponse.failure(context, unknown(context));
        } else if (!named.get().mayRegister()) {
            PlainResponse.failure(context, new Failure(ErrorCode.UNAUTHORIZED, "this URL can only read the token", 0));
        } else if (context.contentLength() > BootReportStore.BYTES_MAX
                || context.bodyAsBytes().length > BootReportStore.BYTES_MAX) {
            context.header("Connection", "close");
            PlainResponse.failure(
                    context,
                    new Failure(
                            ErrorCode.INVALID_FORM,
                            "the limit of a report is " + BootReportStore.BYTES_MAX + " bytes; send only its main part",
                            0));
        } else if (registry.reports()
                .put(
                        named.get().token(),
                        context.pathParam("id"),
                        Utf8.decode(context.bodyAsBytes()),
                        clock.instant())) {
            context.status(204);
        } else {
            PlainResponse.failure(context, unknown(context));
        }
    }

    private Invitation invitation(Context context) {
        return new Invitation(publicUrl.of(context.req()::getAttribute), context.pathParam("token"));
    }

    private Optional<Registry.ResolvedToken> named(Context context) throws RegistryUnavailable {
        String name = context.pathParam("token");
        return Token.isToken(name) ? Optional.of(registry.resolve(new Token(name))) : Optional.empty();
    }

    private static Failure unknown(Context context) {
        return new Failure(ErrorCode.KEY_NOT_FOUND, context.path(), 0);
    }
}

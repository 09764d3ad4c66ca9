package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.clients.RequestTrail;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.member.cluster.JoinProtocol;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Routes of Muster's own that take a record as JSON, may block, and respond with a record or a message.
///
/// @param open whether this member serves any API that changes the cluster
record MessageRoutes(Routes routes, BooleanSupplier open) {
    interface Action<Q> {
        Record perform(Q request, Exchange exchange) throws Denial;
    }

    /// A request that is not carried out.
    static final class Denial extends Exception {
        private static final long serialVersionUID = 1;

        final int status;

        Denial(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }
    }

    /// Adds a route for POST.
    ///
    /// @param command the program that sends such requests
    <Q extends Record> void add(String path, Audience audience, String command, Class<Q> type, Action<Q> action) {
        routes.serve(path, "POST", audience, Body.JSON, context -> {
            Exchange exchange = Exchange.of(context);
            context.future(() -> CompletableFuture.runAsync(
                    () -> respond(context, exchange, command, type, action), Thread::startVirtualThread));
        });
    }

    private <Q extends Record> void respond(
            Context context, Exchange exchange, String command, Class<Q> type, Action<Q> action) {
        if (!open.getAsBoolean()) {
            Routes.message(context, 403, "it serves neither API; start it with --enable-v2=true or --enable-v3=true");
            return;
        }
        try {
            Record response = action.perform(JoinProtocol.read(exchange.body(), type), exchange);
            context.status(200).contentType(Routes.JSON).result(JoinProtocol.write(response));
        } catch (Denial e) {
            RequestTrail.of(exchange.request()).detail("reason", String.valueOf(e.getMessage()));
            Routes.message(context, e.status, String.valueOf(e.getMessage()));
        } catch (IOException _) {
            Routes.message(context, 400, "the body is malformed; use " + command);
        }
    }
}

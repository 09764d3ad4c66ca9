package io.muster.api.v2;

import io.muster.api.clients.CallerLookup;
import io.muster.api.keys.KeysHandler;
import io.muster.common.admission.Audience;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.PlainText;
import io.muster.keyspace.Failure;
import io.muster.member.MemberStores;
import io.muster.member.queue.RaftFailures;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Delays the identification of callers while a new member receives the state. Until then it has no users, so it
/// would admit everybody. The first v2 write waits too, because it would keep v3 authentication from closing the API.
/// So do the writes of applications after a start, because keys may have been reserved meanwhile.
record CatchUpGate(MemberStores member, V3Roots v3, Authenticator authenticator, KeysHandler keys, V2Switch v2)
        implements Gatekeeper {
    private static final Set<String> WRITES = Set.of("PUT", "POST", "DELETE");

    @Override
    public Set<Audience> audiences() {
        Set<Audience> audiences = EnumSet.copyOf(authenticator.audiences());
        audiences.add(Audience.V3_USERS);
        audiences.add(Audience.SECRET_HOLDERS);
        return audiences;
    }

    @Override
    public void identify(Exchange exchange) {
        if (member.isPartial() && FirstStartApi.serves(exchange)) {
            PlainText.send(503, FirstStartApi.NO_DATA + "\n", exchange.response(), exchange.callback());
            return;
        }
        boolean waits =
                member.isPartial() ? exchange.route().audience() != Audience.ANYONE_IDENTIFIED : needsQuorum(exchange);
        if (!waits) {
            identifyWithV3(exchange);
            return;
        }
        var _ = member.keyspace()
                .barrier()
                .thenCompose(failure -> failure.isEmpty() && isForKeys(exchange) && v2.mayClose()
                        ? v3.linearize().thenApply(current -> current ? failure : Optional.of(V3Roots.NO_QUORUM))
                        : CompletableFuture.completedFuture(failure))
                .thenAccept(failure ->
                        ClientConnector.runWhereServed(exchange.request(), () -> proceed(exchange, failure)));
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        return authenticator.isAdmin(exchange);
    }

    @Override
    public void deny(Exchange exchange) {
        authenticator.deny(exchange);
    }

    private boolean needsQuorum(Exchange exchange) {
        return isForKeys(exchange)
                && WRITES.contains(exchange.request().getMethod())
                && (v2.mayClose()
                        || (!member.hasCaughtUp() && CallerLookup.of(exchange).isApplication()));
    }

    private static boolean isForKeys(Exchange exchange) {
        return exchange.route().audience() == Audience.KEY_USERS;
    }

    private void proceed(Exchange exchange, Optional<Failure> failure) {
        if (member.isPartial() || (failure.isPresent() && needsQuorum(exchange))) {
            keys.respond(failure.orElse(RaftFailures.CATCHING_UP), exchange);
        } else if (isForKeys(exchange) && !v2.isOpen()) {
            PlainText.send(404, "404 page not found\n", exchange.response(), exchange.callback());
        } else {
            identifyWithV3(exchange);
        }
    }

    private void identifyWithV3(Exchange exchange) {
        boolean local = FirstStartApi.serves(exchange);
        if (!local && (exchange.route().audience() != Audience.ADMIN || !V3Roots.UNKNOWN.equals(v3.get()))) {
            authenticator.identify(exchange);
            return;
        }
        var _ = (local ? v3.applied() : v3.caughtUp())
                .thenAccept(current -> ClientConnector.runWhereServed(exchange.request(), () -> {
                    if (current) {
                        authenticator.identify(exchange);
                    } else {
                        PlainText.send(503, V3Roots.NO_QUORUM.cause() + "\n", exchange.response(), exchange.callback());
                    }
                }));
    }
}

package io.muster.api.v2;

import io.muster.api.keys.KeysHandler;
import io.muster.common.admission.Audience;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.PlainText;
import io.muster.member.MemberStores;
import io.muster.member.queue.RaftFailures;
import java.util.EnumSet;
import java.util.Set;

/// Delays the identification of callers while a new member receives the state. Until then it has no users, so it
/// would admit everybody.
record CatchUpGate(MemberStores member, V3Roots v3, Authenticator authenticator, KeysHandler keys)
        implements Gatekeeper {
    @Override
    public Set<Audience> audiences() {
        Set<Audience> audiences = EnumSet.copyOf(authenticator.audiences());
        audiences.add(Audience.V3_USERS);
        return audiences;
    }

    @Override
    public void identify(Exchange exchange) {
        if (!member.isPartial() || exchange.route().audience() == Audience.ANYONE_IDENTIFIED) {
            identifyWithV3(exchange);
            return;
        }
        var _ = member.keyspace()
                .barrier()
                .thenAccept(failure -> ClientConnector.runWhereServed(exchange.request(), () -> {
                    if (member.isPartial()) {
                        keys.respond(failure.orElse(RaftFailures.CATCHING_UP), exchange);
                    } else {
                        identifyWithV3(exchange);
                    }
                }));
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        return authenticator.isAdmin(exchange);
    }

    @Override
    public void deny(Exchange exchange) {
        authenticator.deny(exchange);
    }

    private void identifyWithV3(Exchange exchange) {
        if (exchange.route().audience() != Audience.ADMIN || !V3Roots.UNKNOWN.equals(v3.get())) {
            authenticator.identify(exchange);
            return;
        }
        var _ = v3.caughtUp()
                .thenAccept(current -> ClientConnector.runWhereServed(exchange.request(), () -> {
                    if (current) {
                        authenticator.identify(exchange);
                    } else {
                        PlainText.send(503, V3Roots.NO_QUORUM.cause() + "\n", exchange.response(), exchange.callback());
                    }
                }));
    }
}

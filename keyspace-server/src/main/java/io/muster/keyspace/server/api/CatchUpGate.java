package io.muster.keyspace.server.api;

import io.muster.admission.Audience;
import io.muster.keyspace.server.raft.MemberView;
import io.muster.keyspace.server.web.ClientConnector;
import io.muster.keyspace.server.web.Exchange;
import io.muster.keyspace.server.web.Gatekeeper;
import java.util.EnumSet;
import java.util.Set;

/// Delays the identification of callers while a new member receives the state. Until then it has no users, so it
/// would admit everybody.
record CatchUpGate(MemberView member, Authenticator authenticator, KeysHandler keys) implements Gatekeeper {
    @Override
    public Set<Audience> audiences() {
        Set<Audience> audiences = EnumSet.copyOf(authenticator.audiences());
        audiences.add(Audience.V3_USERS);
        return audiences;
    }

    @Override
    public void identify(Exchange exchange) {
        if (!member.isPartial() || exchange.route().audience() == Audience.ANYONE_IDENTIFIED) {
            authenticator.identify(exchange);
            return;
        }
        var _ = member.keyspace()
                .get(MemberView.BARRIER)
                .thenAccept(outcome -> ClientConnector.runWhereServed(exchange.request(), () -> {
                    if (member.isPartial()) {
                        keys.respond(outcome, exchange);
                    } else {
                        authenticator.identify(exchange);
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
}

package io.muster.discovery.http;

import io.muster.common.admission.Audience;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;

/// The access control of the service's port. A token is its own credential; the administrator shows a secret.
public record ServiceGatekeeper(Optional<AdminSecret> secret) implements Gatekeeper {

    @Override
    public Set<Audience> audiences() {
        return Set.of(Audience.ANYONE, Audience.TOKEN_HOLDERS, Audience.ADMIN);
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        String shown = exchange.request().getHeaders().get(HttpHeader.AUTHORIZATION);
        return secret.isPresent() && secret.get().isShownBy(shown);
    }

    @Override
    public void deny(Exchange exchange) {
        exchange.response().getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
        PlainResponse.failure(
                new Failure(ErrorCode.UNAUTHORIZED, "send the admin secret as 'Authorization: Bearer SECRET'", 0),
                exchange.response(),
                exchange.callback());
    }
}

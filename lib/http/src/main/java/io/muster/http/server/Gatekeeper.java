package io.muster.http.server;

import io.muster.common.admission.Audience;
import java.util.Set;

/// The access control of a port. No method may block.
public interface Gatekeeper {

    /// The gatekeeper of a port without users or an administrator.
    static Gatekeeper withoutUsers(Audience... audiences) {
        return () -> Set.of(audiences);
    }

    /// The audiences that this port's routes may have.
    Set<Audience> audiences();

    /// Passes the caller to [Exchange#accept], at once or later, or responds itself. Not called for routes that are
    /// open to anyone.
    default void identify(Exchange exchange) {
        exchange.accept(null);
    }

    /// Whether the identified caller is an administrator at this moment.
    default boolean isAdmin(Exchange exchange) {
        return false;
    }

    /// Responds to a caller that is not an administrator.
    default void deny(Exchange exchange) {
        PlainText.send(403, "Forbidden\n", exchange.response(), exchange.callback());
    }
}

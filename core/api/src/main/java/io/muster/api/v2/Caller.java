package io.muster.api.v2;

import io.muster.api.clients.Senders;
import io.muster.http.server.Exchange;
import io.muster.traffic.Sender;

/// The sender of a request, as access control sees it.
sealed interface Caller {
    /// A sender without credentials.
    record Guest() implements Caller {}

    /// A sender that has proven its password or certificate.
    ///
    /// @param passwordHash the user's password hash at that time; after a change of the password, this proof
    ///     is void
    record Known(String name, String passwordHash) implements Caller {}

    /// A sender with wrong credentials.
    record Stranger() implements Caller {}

    Caller GUEST = new Guest();
    Caller STRANGER = new Stranger();

    /// The caller of a request. On a route that does not identify callers, it has no permissions.
    static Caller of(Exchange exchange) {
        return exchange.caller() instanceof Caller caller ? caller : STRANGER;
    }

    /// The sender of a request, with its user once that is identified.
    static Sender senderOf(Exchange exchange) {
        return Senders.of(exchange.request()).as(userOf(exchange));
    }

    /// Empty unless the user of a request has been identified.
    static String userOf(Exchange exchange) {
        return exchange.caller() instanceof Known known ? known.name() : "";
    }
}

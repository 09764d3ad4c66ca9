package io.muster.api.v2;

import io.muster.api.console.ClientsConsole;
import io.muster.common.admission.Audience;
import io.muster.http.server.Exchange;
import io.muster.http.tls.Uncertified;
import io.muster.member.MemberStores;
import java.util.Optional;

/// Keeps clients without a certificate from the administration of a port where certificates are optional. The v3 API
/// checks its own calls.
record CertificateGuard(MemberStores member) {
    /// Why the request is refused; empty if it is not.
    Optional<String> refusal(Exchange exchange) {
        return isGuarded(exchange) ? Uncertified.refusal(exchange.request()) : Optional.empty();
    }

    private boolean isGuarded(Exchange exchange) {
        if (exchange.route().audience() == Audience.V3_USERS) {
            // A proxy cannot tell which API the front page belongs to.
            return exchange.path().equals("/");
        }
        if (exchange.route().audience() != Audience.ADMIN) {
            return exchange.route().path().startsWith(ClientsConsole.PATH);
        }
        // Once it is enabled, root's password guards v2's users. Whoever enables it locks all other clients out of v3.
        return !exchange.route().path().startsWith(AuthApi.PREFIX)
                || !member.access().enabled();
    }
}

package io.muster.api.v2;

import io.muster.api.clients.CallerLookup;
import io.muster.api.clients.ClientTracker;
import io.muster.api.console.ClientsConsole;
import io.muster.api.keys.ClientSettings;
import io.muster.common.admission.Audience;
import io.muster.http.server.EntryHandler;
import io.muster.http.server.Exchange;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Redirect;
import io.muster.http.server.RequestPath;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.RevocationsUnknown;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The entry of a member's client port: CORS, `OPTIONS` and redirects to clean paths.
final class RequestDispatcher extends EntryHandler {

    private final V2Switch v2;
    private final BooleanSupplier hasV3Data;
    private final V2Rights rights;
    private final PortThrottle limits;
    private final ClientTracker clients;
    private final HttpAudit audit;

    RequestDispatcher(
            Routes routes,
            PortUsage usage,
            ClientSettings settings,
            V2Switch v2,
            BooleanSupplier hasV3Data,
            V2Rights rights,
            PortThrottle limits,
            ClientTracker clients,
            HttpAudit audit) {
        super(routes, usage, settings.hosts(), settings.corsOrigins());
        this.v2 = v2;
        this.hasV3Data = hasV3Data;
        this.rights = rights;
        this.limits = limits;
        this.clients = clients;
        this.audit = audit;
    }

    @Override
    protected @Nullable RequestPath prepare(RequestPath path, Request request, Response response, Callback callback) {
        try {
            RequestCertificates.admitForwarded(request);
        } catch (CertificateException e) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            // Clients retry a 503.
            int status = e instanceof RevocationsUnknown ? 503 : 403;
            if (status == 403) {
                audit.deny(request, path.decoded(), "the forwarded certificate is not valid");
            }
            PlainText.send(status, e.getMessage() + "\n", response, callback);
            return null;
        }
        cors.allow(request, response);
        if (request.getMethod().equals("OPTIONS")) {
            response.setStatus(200);
            response.write(true, null, callback);
            return null;
        }
        if (!path.isClean()) {
            Redirect.toClean(path, request, response, callback);
            return null;
        }
        if (!v2.isOpen() && ClientSettings.isV2(path.decoded()) && !servesWithoutV2(path.decoded())) {
            // The body is not read, so the client must not send its next request on this connection.
            if (request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING)) {
                response.getHeaders().put(HttpHeader.CONNECTION, "close");
            }
            PlainText.send(404, "404 page not found\n", response, callback);
            return null;
        }
        return path;
    }

    @Override
    protected void routed(Exchange exchange) {
        audit.begin(exchange);
        // The v3 port counts the calls of these routes, because only it knows their users.
        if (exchange.route().audience() != Audience.V3_USERS) {
            clients.routed(exchange, CallerLookup::userOf);
        }
    }

    @Override
    protected void serve(Exchange exchange, RouteHandler route) {
        clients.served(exchange);
        Optional<Forbidden> refusal = isAdminPage(exchange)
                ? rights.check(CallerLookup.of(exchange), new Need.Certificate())
                : Optional.empty();
        refusal.ifPresentOrElse(reason -> reason.send(exchange), () -> limits.serve(exchange, route));
    }

    // A proxy cannot tell which API the front page belongs to. The v3 API checks its own calls.
    private static boolean isAdminPage(Exchange exchange) {
        return exchange.route().audience() == Audience.V3_USERS
                ? exchange.path().equals("/")
                : exchange.route().path().startsWith(ClientsConsole.PATH);
    }

    // A snapshot is also the only backup of v3 data. Without v2, only the v3 console has a route for "/".
    private boolean servesWithoutV2(String path) {
        return path.equals("/") || (path.equals(SnapshotApi.PATH) && hasV3Data.getAsBoolean());
    }
}

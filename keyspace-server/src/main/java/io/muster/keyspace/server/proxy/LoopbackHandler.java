package io.muster.keyspace.server.proxy;

import io.muster.http.server.EntryHandler;
import io.muster.http.server.Exchange;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Redirect;
import io.muster.http.server.RequestPath;
import io.muster.http.server.RequestTarget;
import io.muster.http.server.Routes;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The handler of a [LoopbackProxy]: it refuses web pages and whatever its rules do not allow.
final class LoopbackHandler extends EntryHandler {
    // A web page can point any other name at this machine.
    private static final Pattern OWN_HOST = Pattern.compile("(?i)(localhost|[0-9.]*)(:\\d+)?");

    private final LoopbackRules rules;
    private final Forwarder forwarder;

    LoopbackHandler(Routes routes, PortUsage usage, LoopbackRules rules, Forwarder forwarder) {
        super(routes, usage);
        this.rules = rules;
        this.forwarder = forwarder;
    }

    @Override
    protected @Nullable RequestPath prepare(RequestPath path, Request request, Response response, Callback callback) {
        Optional<String> refusal = refusalOfClient(request).or(() -> rules.refusal(request.getMethod(), path.cleaned())
                .map(reason -> reason + "; use etcdctl, fleetctl or locksmithctl, which connect with TLS"));
        if (refusal.isPresent()) {
            // The body is not read, so the client must not send its next request on this connection.
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            ProxyHandler.refuse(403, refusal.get(), response, callback);
            return null;
        }
        if (!path.isClean()) {
            Redirect.toClean(path, request, response, callback);
            return null;
        }
        return path;
    }

    /// Sends the path that the rules have judged, in a spelling that the member cannot read differently.
    void forward(Exchange exchange) {
        Request request = exchange.request();
        var target = new RequestTarget(
                new RequestPath(exchange.path()).location(),
                RequestTarget.of(request).query());
        forwarder.forward(target, exchange.body(), request, exchange.response(), exchange.callback());
    }

    private static Optional<String> refusalOfClient(Request request) {
        HttpFields headers = request.getHeaders();
        if (!OWN_HOST.matcher(RequestTarget.host(request)).matches()) {
            return Optional.of("this port accepts no host name but localhost; use 127.0.0.1");
        }
        // A browser sends "none" for a URL that its user has entered.
        String site = headers.get("Sec-Fetch-Site");
        if (headers.contains(HttpHeader.ORIGIN) || (site != null && !site.equals("none"))) {
            return Optional.of("this port serves no web pages; give the browser a certificate for the https URL");
        }
        return headers.contains(HttpHeader.UPGRADE, "websocket")
                ? Optional.of("this port serves no WebSocket; use the https URL")
                : Optional.empty();
    }
}

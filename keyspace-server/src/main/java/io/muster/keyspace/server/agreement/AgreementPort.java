package io.muster.keyspace.server.agreement;

import io.javalin.Javalin;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.EntryHandler;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Routes;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.JoinProtocol;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The peer port of an initial member that has not started yet. It lacks `/members`, so nobody takes it for a cluster.
final class AgreementPort implements AutoCloseable {
    private final Javalin javalin;
    private final ClientSockets sockets;

    private AgreementPort(Javalin javalin, ClientSockets sockets) {
        this.javalin = javalin;
        this.sockets = sockets;
    }

    /// Listens on the peer URLs that use TLS, which admits only holders of the secret.
    static AgreementPort open(ServerConfig config, @Nullable ServerTls tls, Supplier<AgreementReply.Waiting> state)
            throws StartFailure {
        Routes routes = new Routes("bootstrap", Gatekeeper.withoutUsers(Audience.ANYONE));
        routes.add(
                new Route("GET", AgreementReply.PATH, Audience.ANYONE, Body.IGNORED),
                exchange ->
                        PlainText.send(200, JoinProtocol.write(state.get()), exchange.response(), exchange.callback()));
        routes.add(
                new Route(Route.ANY_METHOD, "/*", Audience.ANYONE, Body.IGNORED),
                exchange -> PlainText.send(
                        503, "waiting for the other initial members\n", exchange.response(), exchange.callback()));
        PortUsage usage = PortUsage.ofSidePort(config.clients().limits().patience());
        List<ServerUrl> urls = config.addresses().listenPeers().stream()
                .filter(ServerUrl::secure)
                .toList();
        if (urls.isEmpty()) {
            throw new StartFailure("discovery with a cluster secret needs TLS; add an https URL to --listen-peer-urls");
        }
        ClientSockets sockets = ClientSockets.bind(urls, "listen-peer-urls");
        try {
            Javalin javalin = Javalin.create(setup -> {
                HttpServerSetup.apply(setup);
                setup.jetty.modifyServer(server -> server.setHandler(new EntryHandler(routes, usage)));
                HttpServerSetup.listen(setup, sockets.listeners(urls, tls), usage);
            });
            return new AgreementPort(javalin.start(), sockets);
        } catch (RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    @Override
    public void close() {
        try (sockets) {
            javalin.stop();
        }
    }
}

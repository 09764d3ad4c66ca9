package io.muster.api.v2;

import io.javalin.Javalin;
import io.muster.common.admission.Audience;
import io.muster.http.server.EntryHandler;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Routes;
import java.util.List;

/// A port with nothing but metrics and probes, for programs that must not reach the keys.
public final class MonitoringPort implements AutoCloseable {
    private final Javalin javalin;

    private MonitoringPort(Javalin javalin) {
        this.javalin = javalin;
    }

    /// Starts to serve.
    ///
    /// @param sockets already bound; closed together with this port
    public static MonitoringPort start(List<HttpServerSetup.Listener> sockets, ClientApi member) {
        Routes routes = new Routes("metrics", Gatekeeper.withoutUsers(Audience.ANYONE));
        member.addMonitoringTo(routes);
        PortUsage usage = PortUsage.ofSidePort(member.clientTimeout());
        Javalin javalin = Javalin.create(config -> {
            HttpServerSetup.apply(config);
            config.jetty.modifyServer(server -> server.setHandler(new EntryHandler(routes, usage)));
            HttpServerSetup.listen(config, sockets, usage);
        });
        javalin.start();
        return new MonitoringPort(javalin);
    }

    @Override
    public void close() {
        javalin.stop();
    }
}

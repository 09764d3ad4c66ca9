package io.muster.keyspace.server.api;

import io.javalin.Javalin;
import io.muster.keyspace.server.web.HttpServerSetup;
import io.muster.keyspace.server.web.Routes;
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
        Javalin javalin = Javalin.create(config -> {
            HttpServerSetup.apply(config);
            sockets.forEach(socket -> HttpServerSetup.listen(config, socket));
            member.addMonitoringTo(new Routes(config.routes));
        });
        javalin.start();
        return new MonitoringPort(javalin);
    }

    @Override
    public void close() {
        javalin.stop();
    }
}

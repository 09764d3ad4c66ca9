package io.muster.keyspace.server.proxy;

import io.javalin.Javalin;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.os.Reason;
import io.muster.common.secret.LocalTls;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.LeveledLogs;
import io.muster.host.process.StartFailure;
import io.muster.host.process.StopSignal;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Routes;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;

/// Plain HTTP on 127.0.0.1 in front of this machine's server, for tutorials on Vagrant's machines.
///
/// It has no cluster secret. It connects with the certificate in [LocalTls], which the server renews and
/// rotates. Its `Via` header keeps the server from taking that certificate's name for the user, so its
/// clients are guests unless they send a password. Its port has no HTTP/2, and so no gRPC.
public final class LoopbackProxy implements AutoCloseable {
    private static final String USAGE = "usage: loopback-proxy.sh TLS_DIRECTORY PORT... [/READ_ONLY_KEY]...";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ProxySettings SETTINGS =
            new ProxySettings(false, false, Duration.ZERO, Duration.ZERO, TIMEOUT, TIMEOUT, Duration.ZERO);

    private final Forwarder forwarder;
    private final Javalin javalin;

    /// The only endpoint, so that a client reads its own writes, and the statistics of its own machine.
    private record OwnServer(List<String> available) implements ForwardTargets {
        @Override
        public void failed(String url) {
            // There is no other to prefer.
        }
    }

    private LoopbackProxy(Forwarder forwarder, List<HttpServerSetup.Listener> listeners, LoopbackRules rules) {
        this.forwarder = forwarder;
        PortUsage usage = PortUsage.ofProxyPort(ClientLimits.DEFAULT, new CompositeMeterRegistry());
        Routes routes = new Routes("loopback", Gatekeeper.withoutUsers(Audience.ANYONE, Audience.UPSTREAM_USERS));
        LoopbackHandler handler = new LoopbackHandler(routes, usage, rules, forwarder);
        routes.add(
                new Route(
                        Route.ANY_METHOD, "/*", Audience.UPSTREAM_USERS, Body.flat(ClientLimits.requestBytesOfHeap())),
                handler::forward);
        this.javalin = Javalin.create(config -> {
            HttpServerSetup.apply(config);
            config.jetty.modifyServer(server -> server.setHandler(handler));
            HttpServerSetup.listen(config, listeners, usage);
        });
    }

    public static void main(String[] args) {
        LeveledLogs.install();
        StopSignal.runAndExit(() -> {
            try (var _ = start(List.of(args))) {
                new CountDownLatch(1).await();
            } catch (StartFailure failure) {
                System.err.println(failure.getMessage());
                return failure.exitCode();
            } catch (InterruptedException _) {
                // A signal has asked it to stop.
            }
            return 0;
        });
    }

    /// Starts to serve. No argument can name an address, so it never listens beyond loopback.
    ///
    /// @param args the directory of [LocalTls], then ports, and further keys that may only be read
    public static LoopbackProxy start(List<String> args) throws StartFailure {
        List<ServerUrl> urls = new ArrayList<>();
        List<Key> readOnly = new ArrayList<>();
        for (String arg : args.stream().skip(1).toList()) {
            if (arg.startsWith("/")) {
                readOnly.add(Key.of(arg));
            } else if (arg.matches("[1-9]\\d{0,4}") && Integer.parseInt(arg) <= 65_535) {
                urls.add(ServerUrl.parse("http://127.0.0.1:" + arg));
            } else {
                throw new StartFailure(StartFailure.USAGE, List.of("'" + arg + "' is neither a port nor a key", USAGE));
            }
        }
        if (urls.isEmpty()) {
            throw new StartFailure(StartFailure.USAGE, List.of("no port is given", USAGE));
        }
        LocalTls local = new LocalTls(Path.of(args.getFirst()));
        List<String> server = List.of(endpoint(local));
        var forwarder = new Forwarder(new OwnServer(server), SETTINGS, tls(local), new CompositeMeterRegistry());
        ClientSockets sockets = ClientSockets.bind(urls, "listen-client-urls");
        var proxy = new LoopbackProxy(forwarder, sockets.listeners(urls, null), new LoopbackRules(readOnly));
        forwarder.start();
        proxy.javalin.start();
        LoggerFactory.getLogger(LoopbackProxy.class).info("forwarding from {} to {}", urls, server);
        return proxy;
    }

    @Override
    public void close() {
        javalin.stop();
        forwarder.close();
    }

    private static String endpoint(LocalTls local) throws StartFailure {
        try {
            return Files.readString(local.endpointsFile()).strip();
        } catch (IOException e) {
            throw new StartFailure(
                    "cannot read " + local.endpointsFile() + ": " + Reason.of(e)
                            + "; start this machine's member, with a cluster secret",
                    e);
        }
    }

    private static ClientTls tls(LocalTls local) throws StartFailure {
        try {
            return ClientTls.of(local.files());
        } catch (UnusableTls e) {
            throw new StartFailure("cannot use the certificate for local programs: " + e.line(), e);
        }
    }
}

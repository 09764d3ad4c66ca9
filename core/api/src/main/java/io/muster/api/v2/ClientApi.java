package io.muster.api.v2;

import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.HttpResponseException;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.api.Dialect;
import io.muster.api.Emulation;
import io.muster.api.Passwords;
import io.muster.api.clients.ClientMonitor;
import io.muster.api.clients.ClientSurvey;
import io.muster.api.console.ClientsConsole;
import io.muster.api.console.Console;
import io.muster.api.console.ConsoleRoutes;
import io.muster.api.console.StoreFacts;
import io.muster.api.console.V3Console;
import io.muster.api.console.V3ConsoleRoutes;
import io.muster.api.keys.ClientSettings;
import io.muster.api.keys.KeysHandler;
import io.muster.api.v3.gateway.GatewayRoutes;
import io.muster.api.v3.port.V3Port;
import io.muster.common.admission.Audience;
import io.muster.common.admission.StoreDescriptors;
import io.muster.common.secret.SecretSettings;
import io.muster.common.tls.CertificateExpiry;
import io.muster.http.server.Cors;
import io.muster.http.server.Exchange;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.member.MemberView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client port of a member: all its APIs, on any number of addresses.
public final class ClientApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientApi.class);

    private static final Duration LEADER_LOOK_INTERVAL = Duration.ofMillis(500);

    private final MemberView member;
    private final String origin;
    private final InstantSource clock;
    private final PortUsage usage;
    private final LeaderUptime leadership;
    private final KeysHandler keys;
    private final Passwords passwords;
    private final V3Roots v3Roots;
    private final V2Rights rights;
    private final Authenticator authenticator;
    private final V3Admission v3Admission;
    private final StatusApi status;
    private final ProbesApi probes;
    private final MonitoringApi monitoring;
    private final StoreFacts storeFacts;
    private final ClientSettings settings;
    private final Optional<SecretSettings> secret;
    private final Runnable closeRevoked;
    private final Supplier<Dialect> syntax;
    private final V2Switch v2;
    private final Supplier<Emulation> emulation;
    private final PortThrottle limits;
    private final HttpAudit audit;
    private final V3Port v3;
    private final BooleanSupplier servesV3;
    private final ClientSurvey clients;
    private final ClientMonitor clientMonitor;
    private final Javalin javalin;
    private @Nullable ClientsConsole clientsConsole;
    private @Nullable Console console;
    private volatile @Nullable BrowserSessions sessions;
    private @Nullable RouteHandler v3Console;

    private ClientApi(
            List<HttpServerSetup.Listener> sockets,
            MemberView member,
            String origin,
            ClientSettings settings,
            Optional<SecretSettings> secret,
            Runnable closeRevoked,
            Supplier<Emulation> emulation,
            V3Port.Source v3,
            BooleanSupplier servesV3,
            InstantSource clock,
            PrometheusMeterRegistry meters,
            int passwordCost) {
        this.member = member;
        this.origin = origin;
        this.clock = clock;
        this.leadership = new LeaderUptime(clock.instant());
        this.usage = PortUsage.ofPort(settings.limits(), StoreDescriptors.reserved(), v3.memory(), meters);
        this.syntax = () -> emulation.get().v2Syntax();
        this.v2 = new V2Switch(member, emulation);
        this.emulation = emulation;
        this.keys = new KeysHandler(member.keyspace(), member.clusterId(), member::status, syntax, usage, meters);
        var _ = keys.fanoutFault().thenAccept(fault -> member.conditions().threadEnded("fanout", fault));
        this.passwords = new Passwords(clock, passwordCost);
        this.v3Admission = new V3Admission(member, servesV3, passwords);
        this.v3Roots = new V3Roots(member);
        this.rights = new V2Rights(member::access, v3Roots, member::reserved, secret.isPresent());
        this.audit = new HttpAudit(v3.audit(), member::survey);
        this.limits = new PortThrottle(member, rights, syntax, this::pageUser, usage, meters);
        this.v3 = new V3Port(v3, usage, limits.throttle, meters);
        this.authenticator = new Authenticator(rights, passwords, this.v3::userOf);
        QuorumProbe quorum = new QuorumProbe(member, this.v3::loaded);
        HealthMeters health = new HealthMeters(meters);
        this.status = new StatusApi(member, quorum, health, emulation);
        this.probes = new ProbesApi(quorum, health);
        this.monitoring = new MonitoringApi(member, authenticator, clock, meters);
        this.storeFacts = new StoreFacts(member, v3.settings(), meters);
        this.settings = settings;
        this.secret = secret;
        this.closeRevoked = closeRevoked;
        this.servesV3 = servesV3;
        this.clients = new ClientSurvey(member, this.v3.clients(), secret.map(SecretSettings::file), sockets);
        this.clientMonitor = new ClientMonitor(member, this.v3.clients(), clients, meters);
        this.javalin = Javalin.create(config -> configure(config, sockets, settings));
    }

    /// Starts to serve.
    ///
    /// @param sockets already bound; closed together with this port
    /// @param origin the description of the etcd that the data comes from, for snapshots; may be empty
    /// @param closeRevoked closes the connections of clients whose certificates are revoked
    /// @param emulation may change while the port serves
    /// @param meters the registry that `/metrics` shows; this port adds its own meters
    public static ClientApi start(
            List<HttpServerSetup.Listener> sockets,
            MemberView member,
            String origin,
            ClientSettings settings,
            Optional<SecretSettings> secret,
            Runnable closeRevoked,
            Supplier<Emulation> emulation,
            V3Port.Source v3,
            BooleanSupplier servesV3,
            InstantSource clock,
            PrometheusMeterRegistry meters) {
        return start(
                sockets,
                member,
                origin,
                settings,
                secret,
                closeRevoked,
                emulation,
                v3,
                servesV3,
                clock,
                meters,
                Passwords.COST);
    }

    /// @param passwordCost the bcrypt cost, which tests lower
    static ClientApi start(
            List<HttpServerSetup.Listener> sockets,
            MemberView member,
            String origin,
            ClientSettings settings,
            Optional<SecretSettings> secret,
            Runnable closeRevoked,
            Supplier<Emulation> emulation,
            V3Port.Source v3,
            BooleanSupplier servesV3,
            InstantSource clock,
            PrometheusMeterRegistry meters,
            int passwordCost) {
        ClientApi api = new ClientApi(
                sockets,
                member,
                origin,
                settings,
                secret,
                closeRevoked,
                emulation,
                v3,
                servesV3,
                clock,
                meters,
                passwordCost);
        api.javalin.start();
        api.clientMonitor.start(api.javalin.jettyServer().server());
        api.lookAtLeader();
        return api;
    }

    /// See [V3Port#loaded]. Health checks wait for it.
    public CompletableFuture<Void> v3Loaded() {
        return v3.loaded();
    }

    /// The trusted CAs on which the certificates of this port's clients depend.
    public List<CertificateExpiry> clientCas() {
        return clientMonitor.trustedCas();
    }

    /// Stops accepting clients, ends open requests and releases the ports.
    @Override
    public void close() {
        synchronized (this) {
            if (console != null) {
                console.close();
            }
            if (clientsConsole != null) {
                clientsConsole.close();
            }
        }
        clientMonitor.close();
        CompletableFuture<Void> transfers = usage.transfers.ended();
        v3.close();
        transfers.join();
        javalin.stop();
        keys.close();
        passwords.close();
    }

    /// Adds what a port for monitoring alone offers.
    public void addMonitoringTo(Routes routes) {
        status.addTo(routes);
        probes.addTo(routes);
        monitoring.addMetricsTo(routes);
    }

    private void configure(JavalinConfig config, List<HttpServerSetup.Listener> sockets, ClientSettings settings) {
        Dialect dialect = settings.dialect();
        HttpServerSetup.apply(config);
        Routes routes = new Routes("client", new CatchUpGate(member, v3Roots, authenticator, keys, v2));
        config.jetty.modifyServer(server -> server.setHandler(new RequestDispatcher(
                routes,
                usage,
                settings,
                v2,
                () -> v3.settings().enabled() && member.v3InUse().isDone(),
                rights,
                limits,
                v3.clients(),
                audit)));
        HttpServerSetup.listen(config, sockets, usage, v3);
        // first, because it has most requests
        new KeysRoute(keys, rights, v3Admission).addTo(routes, settings.maxRequestBytes());
        if (settings.pages()) {
            addConsoleTo(routes);
        }
        new MembersApi(member, syntax, emulation, clock).addTo(routes);
        var membership = new MessageRoutes(routes, () -> v2.isOpen() || servesV3.getAsBoolean());
        var namesakes = new RefusedNamesakes();
        new JoinApi(
                        member,
                        namesakes,
                        secret.filter(given -> !given.transition()).isPresent()
                                ? Audience.SECRET_HOLDERS
                                : Audience.ADMIN)
                .addTo(membership);
        new LeaveApi(member).addTo(membership);
        new FirstStartApi(member).addTo(membership);
        BooleanSupplier certificates = () -> sockets.stream()
                .map(HttpServerSetup.Listener::tls)
                .anyMatch(tls -> tls != null && tls.requiresCertificate());
        new LimitApi(member, v3Roots, rights::isRootInEitherApi, secret.isPresent(), certificates).addTo(membership);
        secret.ifPresent(
                given -> new RotationApi(member, given.file(), clients).addTo(new MessageRoutes(routes, () -> true)));
        secret.ifPresent(given -> new CertificateApi(member, given, closeRevoked, clients).addTo(membership));
        secret.ifPresent(_ -> new ReservationApi(member).addTo(membership));
        member.conditions().include(() -> namesakes.findings(member.members()));
        new DoctorApi(member).addTo(routes);
        var voters = new VotersApi(member);
        voters.addTo(routes);
        new ClientsApi(clients).addTo(routes);
        new SnapshotApi(member, origin).addTo(routes);
        new AuthApi(
                        member,
                        passwords,
                        () -> emulation.get().dual() && v3.settings().enabled())
                .addTo(routes);
        if (dialect.hasFirstPaths()) {
            new V04PathsApi(member, dialect).addTo(routes);
        }
        status.addTo(routes);
        probes.addTo(routes);
        LogLevelApi.addTo(routes);
        monitoring.addTo(routes);
        if (settings.profiles()) {
            ProfilesApi.addTo(routes);
        }
        if (settings.fleetLock()) {
            new FleetLockApi(member, rights, voters, v3Admission).addTo(routes);
        }
        new StatsApi(member, leadership, clock).addTo(routes);
        if (v3.settings().servesGateway()) {
            new GatewayRoutes(v3).addTo(routes);
        }
        config.routes.exception(
                HttpResponseException.class,
                (e, context) -> Routes.message(context, e.getStatus(), String.valueOf(e.getMessage())));
        config.routes.exception(Exception.class, (e, context) -> {
            LOG.error("{} {} failed", context.method(), context.path(), e);
            Routes.message(context, 500, "Internal Server Error");
        });
    }

    private void addConsoleTo(Routes routes) {
        ConsoleRoutes pages = new ConsoleRoutes(this::console);
        if (settings.v2() || v3.settings().enabled()) {
            pages.addAssetsTo(routes);
            ClientsConsole.addTo(routes, exchange -> clientsConsole().serve(exchange));
        }
        if (settings.v2()) {
            pages.addTo(routes, settings.maxRequestBytes(), v2::isOpen);
        }
        if (v3.settings().enabled()) {
            new V3ConsoleRoutes(this::v3Console).addTo(routes);
        }
    }

    private synchronized RouteHandler v3Console() {
        if (v3Console == null) {
            v3Console = new V3Console(
                    member, v3, sessions(), usage, new Cors(settings.corsOrigins()), v2::isOpen, storeFacts);
        }
        return v3Console;
    }

    // Made for the first browser: what it needs takes a member several MB.
    private synchronized Console console() {
        if (console == null) {
            console = new Console(member, sessions(), usage, new Cors(settings.corsOrigins()), storeFacts);
        }
        return console;
    }

    private String pageUser(Exchange exchange) {
        BrowserSessions open = sessions;
        exchange.attach();
        return open == null ? "" : open.visitor(exchange.request()).name();
    }

    private synchronized ClientsConsole clientsConsole() {
        if (clientsConsole == null) {
            clientsConsole = new ClientsConsole(
                    clients,
                    sessions(),
                    usage,
                    new Cors(settings.corsOrigins()),
                    v2::isOpen,
                    v3.settings().enabled());
        }
        return clientsConsole;
    }

    private synchronized BrowserSessions sessions() {
        BrowserSessions open = sessions;
        if (open == null) {
            open = new BrowserSessions(authenticator, rights, v3Admission, member.id(), member::isPartial);
            sessions = open;
        }
        return open;
    }

    private void lookAtLeader() {
        leadership.seen(member.status(), clock.instant());
        javalin.jettyServer()
                .server()
                .getScheduler()
                .schedule(this::lookAtLeader, LEADER_LOOK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
}

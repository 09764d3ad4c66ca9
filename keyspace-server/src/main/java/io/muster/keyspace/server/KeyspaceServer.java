package io.muster.keyspace.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.api.Dialect;
import io.muster.api.v2.ClientApi;
import io.muster.api.v2.MonitoringPort;
import io.muster.api.v2.V3Roots;
import io.muster.api.v3.V3Runtime;
import io.muster.api.v3.call.V3Policy;
import io.muster.api.v3.port.V3Port;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.consensus.RaftStatus;
import io.muster.host.process.ClassPreloader;
import io.muster.host.process.EtcdMeterNames;
import io.muster.host.process.LeveledLogs;
import io.muster.host.process.LogOutputs;
import io.muster.host.process.OffsetClock;
import io.muster.host.process.ProcessName;
import io.muster.host.process.StartFailure;
import io.muster.host.process.StopSignal;
import io.muster.host.process.SystemdNotice;
import io.muster.http.crypto.NativeProvider;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.CertificateMeters;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.Invocation;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.v04.MachineHeartbeat;
import io.muster.keyspace.server.v04.MachinePeerApi;
import io.muster.keyspace.server.v04.MachineRemoval;
import io.muster.keyspace.server.v04.MachineStart;
import io.muster.member.Machine;
import io.muster.member.Member;
import io.muster.member.MemberSettings;
import io.muster.member.MemberView;
import io.muster.member.WrittenState;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.ListenFailure;
import io.muster.member.peer.PeerPort;
import io.muster.storage.StoppedDir;
import io.muster.storage.Storage;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.PrintStream;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The program `etcd`: one member with its ports, started in order and closed in reverse.
public final class KeyspaceServer implements RunningServer {
    private final ServerConfig config;
    private final Membership membership;
    private final Member member;
    private final V3Runtime v3;
    private final ClientApi api;
    private final Optional<MonitoringPort> monitoring;
    private final Optional<MachineHeartbeat> heartbeat;
    private final CountDownLatch closed = new CountDownLatch(1);

    private KeyspaceServer(
            ServerConfig config,
            Membership membership,
            Member member,
            V3Runtime v3,
            ClientApi api,
            Optional<MonitoringPort> monitoring) {
        this.config = config;
        this.membership = membership;
        this.member = member;
        this.v3 = v3;
        this.api = api;
        this.monitoring = monitoring;
        this.heartbeat = MachineHeartbeat.begin(
                config.source(), config.name(), config.peerUrls().getFirst());
    }

    /// Runs a server until SIGTERM or SIGINT, with the flags and variables of etcd 2.3.
    public static void main(String[] args) {
        // The JDK would dial a peer's old address for 30 s after its name has got a new one.
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        TlsFiles.acceptAnyServerName();
        ProcessName.take();
        LeveledLogs.install();
        StopSignal.runAndExit(() -> run(List.of(args)));
    }

    /// Starts a member whose identity is known.
    ///
    /// @param sockets closed together with the member
    /// @param written what this process has written into the data directory, if anything
    static KeyspaceServer start(
            ServerConfig config,
            Membership membership,
            ServerTlsSetup tls,
            ClientSockets sockets,
            @Nullable WrittenState written,
            Machine machine)
            throws StartFailure {
        log().info(
                        "starting member {} in cluster {}",
                        membership.self().hexId(),
                        Long.toHexString(membership.clusterId()));
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meters.config().namingConvention(new EtcdMeterNames());
        String origin = origin(config);
        Member member = startMember(config, membership, tls, written, machine, meters);
        ForcedStartMark.update(config.dataDir(), config.forceNewCluster());
        MachineStart.configure(config.source(), membership, member.keyspace());
        if (config.dialect() == Dialect.V0_4) {
            MachineRemoval.begin(member);
        }
        if (!membership.founders().contains(member.id())) {
            member.repeat(() -> warnIfNeverReached(member), Duration.ofSeconds(15));
        }
        V3Policy policy = V3Guard.policy(config, origin, member);
        V3Runtime v3 = new V3Runtime(member, config.v3(), policy, machine.scheduler(), meters);
        member.report(new VitalsSource(config, member, tls, policy));
        new CertificateMeters(tls::expiries).bindTo(meters);
        ClientApi api;
        try {
            api = ClientApi.start(
                    sockets.listeners(
                            config.addresses().listenClients(),
                            config.addresses().grpcOnly(),
                            tls.clients()),
                    member,
                    origin,
                    config.clients(),
                    new V3Port.Source(config.v3(), v3::dispatcher),
                    () -> config.v3().enabled() && policy.refusal().get().isEmpty(),
                    OffsetClock.ofProcess(),
                    meters);
        } catch (RuntimeException e) {
            v3.close();
            member.close();
            throw e;
        }
        log().info("serving clients on {}", config.addresses().listenClients());
        Optional<MonitoringPort> monitoring;
        try {
            monitoring = startMonitoring(config.addresses().listenMetrics(), tls, api);
        } catch (StartFailure | RuntimeException e) {
            api.close();
            v3.close();
            member.close();
            throw e;
        }
        KeyspaceServer server = new KeyspaceServer(config, membership, member, v3, api, monitoring);
        var _ = member.gone().thenRunAsync(server::stopForGood, afterAMoment());
        return server;
    }

    @Override
    public List<String> clientUrls() {
        return config.clientUrls();
    }

    /// This member, with its published name and addresses.
    public MemberInfo self() {
        return membership.self();
    }

    public long clusterId() {
        return membership.clusterId();
    }

    /// The member's present view of its group.
    public RaftStatus status() {
        return member.status();
    }

    /// The running member.
    public MemberView view() {
        return member;
    }

    /// Whether it has stopped, which a removed member does by itself.
    public boolean isStopped() {
        return closed.getCount() == 0;
    }

    @Override
    public void awaitStop() throws InterruptedException {
        closed.await();
    }

    /// Stops taking requests, hands over leadership and closes the data. May be called repeatedly.
    @Override
    public synchronized void close() {
        if (closed.getCount() == 0) {
            return;
        }
        heartbeat.ifPresent(MachineHeartbeat::close);
        monitoring.ifPresent(MonitoringPort::close);
        api.close();
        v3.close();
        member.close();
        if (member.gone().isDone() && member.status().index() == 0) {
            discardIfEmpty();
        }
        closed.countDown();
    }

    private static void warnIfNeverReached(Member member) {
        if (member.status().index() == 0 && member.status().leaderId() == 0) {
            log().warn(
                            "no leader has reached this new member at {}; check --listen-peer-urls, the firewall and the peer certificates, or run etcdctl doctor",
                            member.members().stream()
                                    .filter(listed -> listed.id() == member.id())
                                    .flatMap(listed -> listed.peerUrls().stream())
                                    .toList());
        }
    }

    // A removed identity would make every later start fail, whatever its flags.
    private void discardIfEmpty() {
        try {
            if (StoppedDir.discardIfEmpty(config.dataDir(), config.data().walDir())) {
                log().info("the member never had data, so its identity was deleted; start it again with --join");
            }
        } catch (IOException | UnusableDataDir e) {
            log().warn("cannot clear {}: {}", config.dataDir(), Reason.of(e));
        }
    }

    // Long enough to send the response to the client that requested the removal.
    private static Executor afterAMoment() {
        return CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
    }

    // In etcd's words, which users search for.
    private void stopForGood() {
        log().error("the member has been permanently removed from the cluster");
        log().info("the data-dir used by this member must be removed.");
        if (member.members().stream().anyMatch(listed -> listed.id() == member.id())) {
            log().warn("unless this member was removed or replaced on purpose, keep a copy of its data-dir: after"
                    + " etcdctl recover or --force-new-cluster, the cluster may lack writes that this one has."
                    + " To rejoin, start with --join and an empty data-dir");
        }
        close();
    }

    // Not stored in a field, because the first logger must be created after `--debug` is read.
    private static Logger log() {
        return LoggerFactory.getLogger(KeyspaceServer.class);
    }

    private static int run(List<String> args) {
        // The log may be redirected; the reason for a failed start is not.
        PrintStream stderr = System.err;
        try {
            return switch (Invocation.of(args, System.getenv())) {
                case Invocation.Print print -> {
                    System.out.print(print.text());
                    yield 0;
                }
                case Invocation.Check check -> {
                    ConfigCheck result = ConfigCheck.of(check.config());
                    System.out.print(result.report());
                    yield result.passed() ? 0 : StartFailure.REFUSED;
                }
                case Invocation.Serve serve -> serve(serve.config());
            };
        } catch (StartFailure failure) {
            stderr.println(failure.getMessage());
            return failure.exitCode();
        }
    }

    private static int serve(ServerConfig config) throws StartFailure {
        if (config.logging().debug()) {
            // The property is read once, when the first logger is created.
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "debug");
        }
        LogOutputs.install(config.logging().outputs());
        if (config.logging().json()) {
            LeveledLogs.writeJson();
        }
        if (Storage.hasV3(config.dataDir())) {
            ClassPreloader.startV3();
        }
        try (RunningServer server = RunningServer.start(config)) {
            SystemdNotice.ready();
            if (TlsPolicy.isSecure(config.addresses().listenOutside())
                    || TlsPolicy.isSecure(config.addresses().listenPeers())) {
                NativeProvider.install();
            }
            try {
                server.awaitStop();
            } finally {
                SystemdNotice.stopping();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private static String origin(ServerConfig config) throws StartFailure {
        try {
            return TakenOverDir.source(config.dataDir()).orElse("");
        } catch (IOException e) {
            throw new StartFailure("cannot read data directory " + config.dataDir() + ": " + Reason.of(e), e);
        }
    }

    private static Optional<MonitoringPort> startMonitoring(List<ServerUrl> urls, ServerTlsSetup tls, ClientApi api)
            throws StartFailure {
        if (urls.isEmpty()) {
            return Optional.empty();
        }
        ClientSockets sockets = ClientSockets.bind(urls, "listen-metrics-urls");
        log().info("serving metrics on {}", urls);
        return Optional.of(MonitoringPort.start(sockets.listeners(urls, tls.metricsAndProxy()), api));
    }

    private static Member startMember(
            ServerConfig config,
            Membership membership,
            ServerTlsSetup tls,
            @Nullable WrittenState written,
            Machine machine,
            MeterRegistry meters)
            throws StartFailure {
        List<PeerPort.Listen> listen = config.addresses().listenPeers().stream()
                .map(url -> new PeerPort.Listen(url.socketAddress(), url.secure() ? tls.peers() : null))
                .toList();
        boolean changeable = config.dialect() == Dialect.V0_4;
        // The peer port opens before the member exists.
        var v3Roots = new CompletableFuture<Supplier<Access>>();
        PeerPort peerPort = new PeerPort(
                listen,
                tls.toPeers(),
                config.clients().v2()
                        ? cluster -> new MachinePeerApi(cluster, changeable, () -> v3Roots.getNow(() -> V3Roots.UNKNOWN)
                                .get())
                        : null,
                config.clients().limits().patience());
        try {
            Member member = Member.start(
                    new MemberSettings(
                            membership,
                            config.data(),
                            config.raft(),
                            peerPort,
                            config.forceNewCluster(),
                            OffsetClock.ofProcess(),
                            written),
                    machine,
                    meters);
            v3Roots.complete(new V3Roots(member));
            return member;
        } catch (UnusableDataDir | ListenFailure e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }
}

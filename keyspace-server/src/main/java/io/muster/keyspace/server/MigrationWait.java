package io.muster.keyspace.server;

import io.muster.api.v2.MonitoringPort;
import io.muster.common.net.Deadline;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.server.ClientSockets;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.start.EtcdPeers;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.replica.WrittenState;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.offline.etcd.Takeover;
import io.muster.storage.MemberIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Waits while [EtcdPeers] hold a migration back. Meanwhile the client port tells `etcdctl doctor` why, and fails every
/// other request.
final class MigrationWait {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration REMINDER = Duration.ofSeconds(30);

    private final ServerConfig config;
    private final MemberIdentity own;
    private volatile Problem problem;

    private MigrationWait(ServerConfig config, MemberIdentity own, Problem problem) {
        this.config = config;
        this.own = own;
        this.problem = problem;
    }

    /// See [Takeover#prepare].
    static Optional<WrittenState> takeOver(ServerConfig config, Consumer<EtcdOrigin> guard)
            throws StartFailure, InterruptedException {
        while (true) {
            var gate = new Gate(config);
            Optional<WrittenState> written = Takeover.prepare(
                    config.data(), config.name(), config.forceNewCluster(), V3Guard.importsV3(config), guard, gate);
            if (gate.failure != null) {
                throw gate.failure;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("the takeover was interrupted");
            }
            // After a wait, the directory is read again, because etcd may have used it meanwhile.
            if (!gate.waited) {
                return written;
            }
        }
    }

    private static final class Gate implements Predicate<MemberIdentity> {
        private final ServerConfig config;
        private boolean waited;
        private @Nullable StartFailure failure;

        Gate(ServerConfig config) {
            this.config = config;
        }

        @Override
        public boolean test(MemberIdentity own) {
            try {
                waited = await(config, own);
                return !waited;
            } catch (StartFailure e) {
                failure = e;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return false;
        }
    }

    /// Returns whether it has waited.
    private static boolean await(ServerConfig config, MemberIdentity own) throws StartFailure, InterruptedException {
        if (config.forceNewCluster() || EtcdPeers.urls(own).isEmpty()) {
            return false;
        }
        ServerTlsSetup tls = ServerTlsSetup.of(config);
        try (WebClient http = BootstrapHttp.toPeers(tls.toPeers())) {
            Optional<Problem> problem = ask(http, own);
            if (problem.isPresent()) {
                new MigrationWait(config, own, problem.get()).run(http, tls);
            }
            return problem.isPresent();
        }
    }

    private static Optional<Problem> ask(WebClient http, MemberIdentity own) throws InterruptedException {
        return EtcdPeers.obstacle(own, PeerProbe.at(http, EtcdPeers.urls(own)));
    }

    private void run(WebClient http, ServerTlsSetup tls) throws StartFailure, InterruptedException {
        try (var sockets = ClientSockets.bind(config.addresses().listenClients(), "listen-client-urls");
                var _ = MonitoringPort.explaining(
                        sockets.listeners(config.addresses().listenClients(), tls.clients()),
                        config.clients().limits().patience(),
                        this::diagnosis)) {
            Deadline reminder = Deadline.in(Duration.ZERO);
            for (Optional<Problem> found = Optional.of(problem);
                    found.isPresent();
                    found = EtcdPeers.obstacleAfterWait(own, PeerProbe.at(http, EtcdPeers.urls(own)))) {
                problem = found.get();
                if (reminder.hasPassed()) {
                    reminder = Deadline.in(REMINDER);
                    LoggerFactory.getLogger(RunningServer.class).warn("{}", problem.line());
                    StartProgress.report(problem.line());
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    private Diagnosis diagnosis() {
        return new Diagnosis(
                Long.toHexString(own.clusterId()),
                "",
                false,
                List.of(),
                List.of(problem),
                List.of(),
                Diagnosis.Scope.SURVIVAL);
    }
}

package io.muster.keyspace.server;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.LocalTls;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.http.tls.RevocationsUnknown;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.server.config.SecretConfig;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.Member;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies changes of the secret file and revocations to a server's open connections and to its local certificate.
final class SecretUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecretUpkeep.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final SecretFile file;
    private final ServerTlsSetup tls;
    private final Supplier<Map<String, Long>> generations;
    private final Optional<LocalCertificate> local;
    private final JobStatus status;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("cluster-secret").daemon().factory());

    // Guarded by this.
    private SecretRing appliedRing;
    private Map<String, Long> appliedGenerations = Map.of();

    private SecretUpkeep(
            ServerConfig config,
            SecretConfig secret,
            ServerTlsSetup tls,
            Supplier<Map<String, Long>> generations,
            ConditionList conditions) {
        this.file = secret.settings().file();
        this.tls = tls;
        this.generations = generations;
        this.local = LocalCertificate.of(config, secret, conditions);
        this.status = conditions.add(BackgroundJob.SECRET_UPKEEP);
        this.appliedRing = file.current();
    }

    /// Starts before the client port does, so that no revoked client gets in; empty without a secret.
    ///
    /// @param generations the current generation of each name that has been revoked; must not block
    /// @param caughtUp whether `generations` has all revocations from before this start; must not block
    static Optional<SecretUpkeep> begin(
            ServerConfig config,
            ServerTlsSetup tls,
            Supplier<Map<String, Long>> generations,
            BooleanSupplier caughtUp,
            ConditionList conditions) {
        return config.tls().secret().map(secret -> {
            var upkeep = new SecretUpkeep(config, secret, tls, generations, conditions);
            for (ServerTls port : tls.clientPorts()) {
                // Health and metrics matter most without a quorum, so the known revocations suffice there.
                boolean hasKeys = port.equals(tls.clients());
                port.checkRevocation(
                        chain -> upkeep.refuseRevoked(chain.getFirst(), !hasKeys || caughtUp.getAsBoolean()));
            }
            upkeep.apply();
            var _ = upkeep.timer.scheduleWithFixedDelay(
                    upkeep.status.guard(upkeep::applyOrLog), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            return upkeep;
        });
    }

    /// For a proxy: members refuse each request with an expired certificate, so its connection is of no more use.
    void closeExpiredConnections() {
        var _ = timer.scheduleWithFixedDelay(
                status.guard(() -> tls.clientPorts().forEach(ServerTls::closeExpired)), 1, 1, TimeUnit.SECONDS);
    }

    /// For a member: has a quorum confirm each secret that replaces the previous ones.
    void confirmWith(Member member) {
        file.history().ifPresent(history -> {
            var _ = timer.scheduleWithFixedDelay(
                    status.guard(new SecretConfirmation(history, member)),
                    0,
                    INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
        });
    }

    /// Applies all changes so far.
    synchronized void apply() {
        SecretRing ring = file.current();
        Map<String, Long> current = generations.get();
        // First, so that local programs reconnect with the new files.
        local.ifPresent(files -> files.refresh(current.getOrDefault(LocalTls.USER, 0L)));
        if (!ring.equals(appliedRing)) {
            LOG.info("the cluster secret file has changed from {} to {}", appliedRing, ring);
            Optional.ofNullable(tls.peers()).ifPresent(ServerTls::closeRejected);
        }
        if (!ring.equals(appliedRing) || !current.equals(appliedGenerations)) {
            tls.clientPorts().forEach(ServerTls::closeRejected);
        }
        appliedRing = ring;
        appliedGenerations = current;
    }

    @Override
    public void close() {
        timer.close();
        saveHistory();
    }

    // An exception would end the schedule.
    private void applyOrLog() {
        try {
            apply();
            saveHistory();
        } catch (RuntimeException e) {
            LOG.error("cannot apply a change of the cluster secret or a revocation", e);
            status.failedSeverely(
                    "connections with revoked certificates or a dropped secret may stay open: "
                            + e.getClass().getSimpleName(),
                    "restart the server, and report the stack trace in its log");
        }
    }

    private void saveHistory() {
        try {
            if (file.history().isPresent()) {
                file.history().get().save();
            }
            status.succeeded();
        } catch (IOException e) {
            LOG.debug("cannot record the dropped cluster secrets", e);
            status.failed(
                    "cannot record the cluster secret's fingerprint in the data directory, so a restart may accept a dropped secret",
                    "check the directory's permissions and its disk");
        }
    }

    private void refuseRevoked(X509Certificate shown, boolean knowsEnough) throws CertificateException {
        if (!(CertifiedClient.of(shown).orElse(null) instanceof CertifiedClient.User user)) {
            return;
        }
        String name = user.name();
        if (user.generation() < generations.get().getOrDefault(name, 0L)) {
            throw new CertificateException(
                    "the certificate of " + name + " is revoked; get a new one with etcdctl cert issue");
        }
        // The local certificate is newer than any revocation from before this start, so it works without a quorum.
        if (!knowsEnough && local.filter(files -> files.isCurrent(shown)).isEmpty()) {
            throw new RevocationsUnknown(name);
        }
    }
}

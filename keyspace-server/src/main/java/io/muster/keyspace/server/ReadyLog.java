package io.muster.keyspace.server;

import io.muster.host.loop.Scheduler;
import io.muster.host.process.LogFields;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.Member;
import io.muster.mvcc.api.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs, once, the lines by which etcd announces that it serves clients. Scripts and test fixtures wait for them.
final class ReadyLog {
    private static final Logger LOG = LoggerFactory.getLogger(ReadyLog.class);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Member member;
    private final ServerConfig config;
    private final Scheduler scheduler;
    private final Supplier<CompletableFuture<Void>> v3Loaded;
    private final Supplier<List<Problem>> warnings;
    private volatile boolean closed;

    /// @param v3Loaded see [io.muster.api.v2.ClientApi#v3Loaded]
    ReadyLog(
            Member member,
            ServerConfig config,
            Scheduler scheduler,
            Supplier<CompletableFuture<Void>> v3Loaded,
            Supplier<List<Problem>> warnings) {
        this.member = member;
        this.config = config;
        this.scheduler = scheduler;
        this.v3Loaded = v3Loaded;
        this.warnings = warnings;
    }

    /// Returns at once, and logs when a quorum has confirmed that the member is up to date.
    void logWhenReady() {
        if (closed) {
            return;
        }
        var _ = isUpToDate().thenAccept(upToDate -> {
            if (upToDate) {
                var _ = v3Loaded.get().thenRun(this::log);
            } else {
                scheduler.after(PAUSE.toNanos(), this::logWhenReady);
            }
        });
    }

    void close() {
        closed = true;
    }

    private CompletableFuture<Boolean> isUpToDate() {
        if (member.status().leaderId() == 0 || !isPublished()) {
            return CompletableFuture.completedFuture(false);
        }
        return member.keyspace()
                .barrier()
                .thenCompose(failure -> failure.isEmpty() && member.v3InUse().isDone()
                        ? member.v3().linearize().thenApply(result -> result instanceof Result.Ok<?>)
                        : CompletableFuture.completedFuture(failure.isEmpty()));
    }

    // Scripts list the members next.
    private boolean isPublished() {
        return member.members().stream()
                .anyMatch(listed ->
                        listed.id() == member.id() && !listed.clientUrls().isEmpty());
    }

    private void log() {
        if (closed) {
            return;
        }
        // Only now does the member know whether authentication is enabled. A move logs its own obstacles, and
        // the one that has delayed this start may still be listed.
        warnings.get().stream()
                .filter(warning -> !warning.check().equals(BackgroundJob.PEER_URL.check()))
                .forEach(warning -> LOG.warn("{}", warning.line()));
        LOG.info("ready to serve client requests");
        if (config.v3().enabled()) {
            LOG.info(
                    "grpc service status changed {}",
                    LogFields.of("service", "").and("status", "SERVING"));
        }
        // Both the wording up to etcd 3.4 and the later one, because a fixture's flags do not show which it expects.
        for (ServerUrl url : config.addresses().listenClients()) {
            String address = address(url);
            if (url.secure()) {
                LOG.info("serving client requests on {}", address);
                LOG.info("serving client traffic securely {}", LogFields.of("address", address));
            } else {
                LOG.info("serving insecure client requests on {}, this is strongly discouraged!", address);
                LOG.info(
                        "serving client traffic insecurely; this is strongly discouraged! {}",
                        LogFields.of("address", address));
            }
        }
    }

    // As Go prints a listener's address.
    private static String address(ServerUrl url) {
        String host =
                switch (url.host()) {
                    case "", "0.0.0.0" -> "::";
                    case "localhost" -> "127.0.0.1";
                    default -> url.host();
                };
        return url.text().startsWith("unix")
                ? url.text()
                : (host.contains(":") ? "[" + host + "]" : host) + ":" + url.port();
    }
}

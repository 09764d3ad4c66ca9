package io.muster.keyspace.server.pod;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.Reason;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.host.process.StopSignal;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.config.PodSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.DataDir;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.RemovalMark;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// The cluster secret that the pods generate, so that the chart renders none. Its Secret is created, and
/// never changed. A pod that has the mounted file needs no API.
public final class PodSecret {
    static final String KEY = "cluster-secret";

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// What the data directory holds.
    enum Volume {
        EMPTY,
        /// A member that has not run yet, so no client has its certificates.
        RESTORED,
        USED
    }

    private PodSecret() {}

    /// Returns once the secret can be loaded, or at once unless the pods generate it. The start sequence
    /// cannot wait for this, because its requests need the secret.
    public static void await(ServerConfig config) throws StartFailure, InterruptedException {
        Optional<SecretFile> missing = missingFile(config);
        if (missing.isEmpty()) {
            return;
        }
        PodSettings pod = config.pod().orElseThrow();
        try (KubernetesApi api = new KubernetesApi(pod)) {
            var record = new BootstrapRecord(api, pod, config.dataDir());
            String logged = "";
            while (!Files.exists(missing.get().path())) {
                Optional<String> obstacle = attempt(api, record, missing.get());
                if (obstacle.isEmpty()) {
                    return;
                }
                String reason = "waiting for the Secret " + pod.generatedSecret() + ": " + obstacle.get();
                if (!reason.equals(logged)) {
                    LoggerFactory.getLogger(PodSecret.class).warn("{}", reason);
                    StartProgress.report(reason);
                    logged = reason;
                }
                // A pod with data delays its stop for its member, but this one has none to stop.
                if (StopSignal.isSignaled()) {
                    throw new InterruptedException();
                }
                Thread.sleep(PAUSE);
            }
        } catch (IOException e) {
            throw new StartFailure(Reason.of(e), e);
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    /// The secret file, if the pods generate its Secret and the kubelet has not mounted that.
    static Optional<SecretFile> missingFile(ServerConfig config) {
        return config.pod()
                .filter(pod -> !pod.generatedSecret().isEmpty())
                .flatMap(_ -> config.tls().secret())
                .map(secret -> secret.settings().file())
                .filter(file -> !Files.exists(file.path()));
    }

    /// Returns false if the Secret exists.
    static boolean create(KubernetesApi api, PodSettings pod, SecretRing ring)
            throws IOException, InterruptedException {
        return api.createSecret(pod.generatedSecret(), "Opaque", Map.of(KEY, ring.reveal()));
    }

    private static Optional<String> attempt(KubernetesApi api, BootstrapRecord record, SecretFile file)
            throws InterruptedException {
        PodSettings pod = record.pod();
        try {
            Optional<KubernetesSecret> stored = api.secret(pod.generatedSecret());
            if (stored.isPresent()) {
                // The kubelet may take a minute to mount a new Secret.
                return preload(stored.get().value(KEY), file);
            }
            Optional<String> objection = record.objectionToSecret(volume(record.dataDir()));
            if (objection.isPresent()) {
                return objection;
            }
            var ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
            if (!create(api, pod, ring)) {
                return Optional.of("it has just been created");
            }
            LoggerFactory.getLogger(PodSecret.class)
                    .info("created the Secret {} with a new cluster secret; keep a copy of it", pod.generatedSecret());
            return preload(ring.reveal(), file);
        } catch (IOException e) {
            return Optional.of("cannot use the Kubernetes API at " + pod.api() + ": " + Reason.of(e));
        }
    }

    private static Optional<String> preload(String text, SecretFile file) {
        try {
            file.preload(text);
            return Optional.empty();
        } catch (IllegalArgumentException | UnusableTls e) {
            return Optional.of("cannot use its key " + KEY + ": " + e.getMessage());
        }
    }

    private static Volume volume(Path dataDir) {
        if (RemovalMark.isSet(dataDir)) {
            return Volume.USED;
        }
        if (DataDir.inspect(dataDir).isEmpty()) {
            return Volume.EMPTY;
        }
        return DirectoryChecksums.isUnused(dataDir) ? Volume.RESTORED : Volume.USED;
    }
}

package io.muster.bench.v3;

import io.muster.bench.MutualTls;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.bench.table.Stage;
import io.muster.common.tls.UnusableTls;
import io.muster.http.crypto.NativeProvider;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/// Starts the clusters of the trials that support `--secure`.
final class Clusters {
    private static final int MEMBERS = 3;
    private static final Duration SETTLE_STEP = Duration.ofMillis(200);
    private static final int SETTLE_STEPS = 50;

    private Clusters() {}

    /// Starts three members, with mutual TLS if the stage asks for it.
    static StaticCluster start(Stage stage, String peer, List<String> server, Path folder) throws IOException {
        return stage.isSecure() ? startSecure(peer, server, folder) : StaticCluster.start(server, folder, MEMBERS);
    }

    static StaticCluster startSecure(String peer, List<String> server, Path folder) throws IOException {
        IntFunction<List<String>> flags =
                peer.startsWith("etcd") ? Credentials.forEtcd(folder) : Credentials.forMuster(folder);
        return StaticCluster.startMutual(server, folder, new MutualTls(flags, Https.CLIENT), MEMBERS);
    }

    /// Waits for background work, which is a cost of this cluster and would disturb the next one.
    static Duration settledProcessorTime(StaticCluster cluster) {
        Duration used = cluster.processorTime();
        for (int step = 0; step < SETTLE_STEPS; step++) {
            LockSupport.parkNanos(SETTLE_STEP.toNanos());
            Duration before = used;
            used = cluster.processorTime();
            if (used.minus(before).compareTo(SETTLE_STEP.dividedBy(5)) <= 0) {
                break;
            }
        }
        return used;
    }

    /// A class of its own, so that a run without TLS does not load the cryptography.
    private static final class Https {
        static final HttpClient CLIENT = create();

        private static HttpClient create() {
            NativeProvider.install();
            try {
                return V2Client.httpBuilder()
                        .sslContext(Credentials.CLIENT.context(_ -> {}))
                        .build();
            } catch (UnusableTls e) {
                throw new IllegalStateException(e.line(), e);
            }
        }
    }
}

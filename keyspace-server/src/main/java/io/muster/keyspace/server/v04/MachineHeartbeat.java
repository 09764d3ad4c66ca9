package io.muster.keyspace.server.v04;

import io.muster.http.client.WebClient;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.member.cluster.BootstrapHttp;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The repeated registration of a machine at its discovery service, where it expires after a week. It is
/// renewed eight times a week, and at each start.
public final class MachineHeartbeat implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineHeartbeat.class);
    private static final Duration PAUSE = Duration.ofHours(MachineDiscovery.LIFE.toHours() / 8);

    private final Thread thread;

    private MachineHeartbeat(Thread thread) {
        this.thread = thread;
    }

    /// Starts the heartbeat if the cluster was found through such a service.
    public static Optional<MachineHeartbeat> begin(ClusterSource source, String name, String peerUrl) {
        if (!(source instanceof ClusterSource.V04Peers peers) || peers.discovery() == null) {
            return Optional.empty();
        }
        String url = peers.discovery();
        return Optional.of(new MachineHeartbeat(
                Thread.ofVirtual().name("discovery-heartbeat").start(() -> beat(url, name, peerUrl))));
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private static void beat(String url, String name, String peerUrl) {
        try (WebClient http = BootstrapHttp.open(Optional.empty())) {
            while (true) {
                MachineDiscovery.renew(http, Thread::sleep, LOG::info, url, name, peerUrl);
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IllegalArgumentException e) {
            LOG.warn("the discovery URL {} is invalid: {}", url, e.getMessage());
        }
    }
}

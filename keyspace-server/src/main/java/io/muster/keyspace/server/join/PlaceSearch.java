package io.muster.keyspace.server.join;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.bootstrap.PlaceSource;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.member.cluster.BootstrapHttp;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The wait of a proxy with `--join auto` for a vacancy, or for a member that it may replace.
public final class PlaceSearch implements PlaceSource {
    private static final Logger LOG = LoggerFactory.getLogger(PlaceSearch.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration PAUSE_WITHOUT_MEMBERS = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(1);

    private final ServerConfig config;
    private final Lookup lookup;
    private final Joiner joiner;
    private final WebClient peers;

    private long clusterId;
    private List<String> lastSeen = List.of();

    /// Finds the cluster's ID and addresses.
    public interface Lookup {
        Optional<KnownCluster> find() throws StartFailure, InterruptedException;
    }

    public PlaceSearch(ServerConfig config, JoinSettings settings, Lookup lookup, ClientTls toPeers)
            throws StartFailure {
        this.config = config;
        this.lookup = lookup;
        this.joiner = Joiner.open(config, settings, Joiner.applicant(config, settings, 0, 0), false, toPeers);
        this.peers = BootstrapHttp.toPeers(toPeers);
    }

    @Override
    public StartRole.Member awaitPlace() throws InterruptedException {
        while (true) {
            Thread.sleep(lastSeen.isEmpty() && clusterId != 0 ? PAUSE_WITHOUT_MEMBERS : PAUSE);
            try {
                Optional<Sighting> seen = look();
                Optional<StartRole.Member> joined = seen.isEmpty()
                        ? Optional.empty()
                        : joiner.poll(seen.get().endpoints(config));
                if (joined.isPresent()) {
                    return joined.get();
                }
            } catch (StartFailure e) {
                LOG.warn("staying a proxy: {}", e.getMessage());
                // A retry after a conflict would replace the running member during its next reboot.
                Thread.sleep(
                        e.exitCode() == Joiner.CONFLICT ? ChronoUnit.MILLENNIA.getDuration() : PAUSE_AFTER_REFUSAL);
            }
        }
    }

    @Override
    public void close() {
        joiner.close();
        peers.close();
    }

    // The discovery service is asked only while no member is known to respond.
    private Optional<Sighting> look() throws StartFailure, InterruptedException {
        Optional<Sighting> seen = lookAt(lastSeen);
        if (seen.isEmpty() && ClusterFile.clusterId(config.dataDir()) != 0) {
            clusterId = ClusterFile.clusterId(config.dataDir());
            seen = lookAt(remembered());
        }
        if (seen.isPresent()) {
            return seen;
        }
        KnownCluster known = lookup.find()
                .orElseThrow(() -> new StartFailure(
                        "the discovery token is not full, so it names no cluster; correct --discovery"));
        clusterId = Sighting.clusterId(known);
        return lookAt(Sighting.addresses(known));
    }

    private List<String> remembered() throws StartFailure {
        try {
            return ClusterFile.peek(config.dataDir());
        } catch (IOException e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private Optional<Sighting> lookAt(List<String> urls) throws InterruptedException {
        Sighting seen = Sighting.at(
                peers,
                urls.stream().filter(url -> !config.peerUrls().contains(url)).toList(),
                clusterId);
        lastSeen = seen.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .distinct()
                .toList();
        return lastSeen.isEmpty() ? Optional.empty() : Optional.of(seen);
    }
}

package io.muster.keyspace.server.join;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import java.util.List;
import java.util.Optional;

/// Joins whichever cluster responds at given peer URLs, in place of a member with this name or as a further one.
public final class PeerJoin implements AutoCloseable {
    private final ServerConfig config;
    private final Joiner joiner;
    private final WebClient http;

    public PeerJoin(ServerConfig config, ClientTls tls) throws StartFailure {
        JoinSettings settings = config.join().orElseThrow();
        this.config = config;
        this.joiner = Joiner.open(config, settings, Joiner.applicant(config, settings, 0, 0), true, tls);
        this.http = BootstrapHttp.toPeers(tls);
    }

    /// The client URLs of the members that respond.
    public List<String> endpoints(List<String> peerUrls) throws InterruptedException {
        return Sighting.at(http, peerUrls, 0).endpoints(config).stream()
                .filter(url -> !config.clientUrls().contains(url))
                .toList();
    }

    /// One attempt of many, which logs why it must wait.
    public Optional<StartRole.Member> poll(List<String> endpoints) throws StartFailure, InterruptedException {
        return joiner.poll(endpoints);
    }

    @Override
    public void close() {
        joiner.close();
        http.close();
    }
}

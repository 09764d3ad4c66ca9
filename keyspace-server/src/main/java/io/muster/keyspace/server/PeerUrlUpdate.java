package io.muster.keyspace.server;

import io.muster.common.tls.TlsSource;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.TlsRules;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.RunningCluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells a new cluster the peer URLs of an initial member whose address has changed since it registered. The cluster
/// cannot reach it otherwise.
///
/// @param self the member as it has registered
record PeerUrlUpdate(ServerConfig config, MemberInfo self) {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryJoin.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int PAUSES_PER_NOTICE = 30;
    private static final int ATTEMPTS = 10;

    /// The members that respond now.
    interface Others {
        List<RunningCluster> ask() throws InterruptedException;
    }

    /// Waits until the others have formed the cluster, and updates the member. Returns why they refuse.
    Optional<String> send(Others others) throws InterruptedException {
        String failure = "no member responds";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (String endpoint : awaitEndpoints(others)) {
                Optional<String> failed = put(endpoint);
                if (failed.isEmpty()) {
                    LOG.info("changed this member's peer URLs from {} to {}", self.peerUrls(), config.peerUrls());
                    return failed;
                }
                failure = endpoint + ": " + failed.get();
            }
            Thread.sleep(PAUSE);
        }
        return Optional.of(failure);
    }

    /// Logs the command that makes the update.
    void advise(String reason) {
        LOG.warn(
                "this member registered with {}, and cannot change that ({}); run etcdctl member update {} {}"
                        + " (without a quorum: etcdctl readdress)",
                String.join(",", self.peerUrls()),
                reason,
                self.hexId(),
                String.join(",", config.peerUrls()));
    }

    private List<String> awaitEndpoints(Others others) throws InterruptedException {
        for (int pauses = 0; ; pauses++) {
            List<String> endpoints = others.ask().stream()
                    .flatMap(cluster -> cluster.members().stream())
                    .flatMap(member -> member.clientUrls().stream())
                    .distinct()
                    .toList();
            if (!endpoints.isEmpty()) {
                return endpoints;
            }
            if (pauses % PAUSES_PER_NOTICE == 0) {
                LOG.warn(
                        "this member registered with another peer URL, {}, and starts once the others have formed the"
                                + " cluster; if too few of them have kept their addresses for a quorum, use a new token",
                        String.join(",", self.peerUrls()));
            }
            Thread.sleep(PAUSE);
        }
    }

    /// Returns the reason of a failure.
    private Optional<String> put(String endpoint) throws InterruptedException {
        String urls = "\"peerURLs\":[\"" + String.join("\",\"", config.peerUrls()) + "\"]}";
        try (WebClient http = BootstrapHttp.toPeers(tls())) {
            int status = send(http, "PUT", endpoint + "/v2/members/" + self.hexId(), "{" + urls);
            if (status == 404) {
                String id = "{\"ID\":\"" + Long.toUnsignedString(self.id()) + "\",";
                status = send(http, "POST", endpoint + "/v3/cluster/member/update", id + urls);
            }
            return status / 100 == 2 ? Optional.empty() : Optional.of("HTTP status " + status);
        } catch (RequestFailure e) {
            return Optional.of(e.reason());
        } catch (UnusableTls e) {
            return Optional.of(e.line());
        } catch (IllegalArgumentException e) {
            return Optional.of("it is not a client URL");
        }
    }

    private static int send(WebClient http, String method, String url, String body)
            throws RequestFailure, InterruptedException {
        return http.send(WebRequest.of(method, URI.create(url), "application/json", body)
                        .within(TIMEOUT))
                .status();
    }

    private ClientTls tls() throws UnusableTls {
        var clients = config.tls().clients();
        TlsSource own = config.tls().toClientPorts();
        // The allowed names are those of clients, not of servers.
        var rules = new TlsRules(clients.rules().protocols(), clients.rules().crl(), List.of(), List.of());
        return ClientTls.of(config.join().map(JoinSettings::tls).orElse(own), rules, null);
    }
}

package io.muster.keyspace.server;

import io.muster.common.tls.UnusableTls;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.TlsRules;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.doctor.HealingChecks;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Asks voters for the plan of a join, with the credentials and the TLS files of `--join`. That changes
/// nothing. Only the voter's own response counts, because its client URL may lead to another server.
record JoinTrial(ServerConfig config, JoinSettings settings, long clusterId, long history) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// Empty if each of them would hear a new machine. Any may become the leader, which alone offers a lost
    /// place.
    Optional<Rehearsal> obstacle(List<MemberInfo> voters) throws InterruptedException {
        TlsRules ofClients = config.tls().clients().rules();
        var rules = new TlsRules(ofClients.protocols(), ofClients.crl(), List.of(), List.of());
        try (WebClient http = BootstrapHttp.toPeers(ClientTls.of(settings.tls(), rules, null))) {
            for (MemberInfo voter : voters) {
                Optional<Rehearsal> obstacle = at(http, voter);
                if (obstacle.isPresent()) {
                    return obstacle;
                }
            }
            return Optional.empty();
        } catch (UnusableTls e) {
            return Optional.of(new Rehearsal.Rejected("cannot use the TLS files of --join: " + e.line()));
        }
    }

    private Optional<Rehearsal> at(WebClient http, MemberInfo voter) throws InterruptedException {
        // As in a join, the password must not leave unencrypted if this member's own clients use TLS.
        boolean secure = config.addresses().advertiseClients().stream().anyMatch(ServerUrl::secure);
        Optional<Rehearsal> obstacle =
                Optional.of(new Rehearsal.Rejected("member " + voter.name() + " has no client URL that it could use"));
        for (String url : voter.clientUrls()) {
            if (obstacle.isPresent() && (url.startsWith("https:") || (!secure && url.startsWith("http:")))) {
                obstacle = at(http, voter, url);
            }
        }
        return obstacle;
    }

    private Optional<Rehearsal> at(WebClient http, MemberInfo voter, String url) throws InterruptedException {
        byte[] login = settings.login().getBytes(StandardCharsets.UTF_8);
        WebRequest request = WebRequest.of(
                        "POST",
                        URI.create(url + JoinProtocol.AUTO_PLAN),
                        "application/json",
                        JoinProtocol.write(new Applicant(HealingChecks.STRANGER)))
                .with(
                        login.length == 0
                                ? Map.of()
                                : Map.of(
                                        "Authorization",
                                        "Basic " + Base64.getEncoder().encodeToString(login)))
                .within(TIMEOUT);
        try {
            var response = http.send(request);
            int status = response.status();
            boolean genuine = JoinProtocol.responder(clusterId, history, voter.id())
                    .equals(response.header(JoinProtocol.RESPONDER_HEADER));
            return switch (status) {
                // The rules have decided, which HealingChecks judges for each possible loss.
                case 200, 409, JoinProtocol.NO_PLACE ->
                    genuine
                            ? Optional.empty()
                            : Optional.of(new Rehearsal.Unfinished(
                                    "the server at " + url + " does not identify itself as member " + voter.name()
                                            + "; correct that member's --advertise-client-urls, or upgrade it"));
                case 401 -> Optional.of(new Rehearsal.Rejected(url + " requires the credentials of a root user"));
                case 403 -> Optional.of(new Rehearsal.Rejected(url + " requires the cluster secret, or serves no API"));
                default -> Optional.of(new Rehearsal.Unfinished(url + " responds with status " + status));
            };
        } catch (RequestFailure e) {
            return Optional.of(
                    e.kind() instanceof RequestFailure.RefusedByTls
                            ? new Rehearsal.Rejected(url + ": " + e.reason())
                            : new Rehearsal.Unfinished(url + ": " + e.reason()));
        }
    }
}

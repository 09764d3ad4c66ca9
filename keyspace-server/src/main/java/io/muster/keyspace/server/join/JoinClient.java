package io.muster.keyspace.server.join;

import io.muster.common.secret.SecretTls;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.TlsRules;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.JoinProtocol.Admitted;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.AutoOrder;
import io.muster.member.cluster.JoinProtocol.JoinOrder;
import io.muster.member.cluster.JoinProtocol.JoinPlan;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// The requests of [JoinProtocol].
final class JoinClient implements AutoCloseable {
    private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_BYTES = 1 << 20;

    private final WebClient http;
    private final boolean hasSecret;
    private final Map<String, String> headers;

    /// A request that has failed at one endpoint.
    static final class Declined extends Exception {
        private static final long serialVersionUID = 1;

        /// Whether waiting may help.
        final boolean temporary;

        /// Whether a member stands in the way, whatever other endpoints respond.
        final boolean conflict;

        /// Whether the cluster needs no further member now.
        final boolean noPlace;

        final String reason;
        /// Whether the credentials are missing or wrong.
        final boolean denied;

        Declined(String endpoint, String reason, int status) {
            super(endpoint + ": " + reason.replaceAll("\\p{Cc}", " "), null, false, false);
            this.temporary = status >= 500 || status == 429;
            this.conflict = status == 409;
            this.noPlace = status == JoinProtocol.NO_PLACE;
            this.reason = reason.replaceAll("\\p{Cc}", " ");
            this.denied = status == 401;
        }
    }

    JoinClient(JoinSettings settings, TlsRules ofClients) throws StartFailure {
        try {
            // The allowed names are those of clients, not of servers.
            var rules = new TlsRules(ofClients.protocols(), ofClients.crl(), List.of(), List.of());
            http = BootstrapHttp.toPeers(ClientTls.of(settings.tls(), rules, null));
        } catch (UnusableTls e) {
            throw new StartFailure("cannot use the TLS files of --join: " + e.line(), e);
        }
        hasSecret = settings.tls() instanceof SecretTls;
        byte[] login = settings.login().getBytes(StandardCharsets.UTF_8);
        headers = login.length == 0
                ? Map.of()
                : Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }

    /// @param grows whether to ask for an additional place if none is open
    JoinPlan plan(String endpoint, Applicant self, boolean grows) throws Declined, InterruptedException {
        return grows
                ? post(endpoint, JoinProtocol.PLAN, self.candidate(), JoinPlan.class, PLAN_TIMEOUT)
                : post(endpoint, JoinProtocol.AUTO_PLAN, self, JoinPlan.class, PLAN_TIMEOUT);
    }

    Admitted commit(String endpoint, Applicant self, boolean grows, JoinPlan plan)
            throws Declined, InterruptedException {
        Record order = grows ? new JoinOrder(self.candidate(), plan) : new AutoOrder(self, plan);
        return post(
                endpoint,
                grows ? JoinProtocol.COMMIT : JoinProtocol.AUTO_COMMIT,
                order,
                Admitted.class,
                COMMIT_TIMEOUT);
    }

    @Override
    public void close() {
        http.close();
    }

    <T extends Record> T post(String endpoint, String path, Record message, Class<T> type, Duration timeout)
            throws Declined, InterruptedException {
        WebRequest request =
                WebRequest.of("POST", URI.create(endpoint + path), "application/json", JoinProtocol.write(message));
        try {
            WebResponse<byte[]> response = http.send(request.with(headers).within(timeout), MAX_BYTES);
            if (response.status() == 404 && path.equals(JoinProtocol.AUTO_PLAN)) {
                throw new Declined(endpoint, "the members run a release that fills no vacancy", JoinProtocol.NO_PLACE);
            }
            if (response.status() != 200) {
                throw new Declined(endpoint, reason(response), response.status());
            }
            return JoinProtocol.read(response.body(), type);
        } catch (RequestFailure e) {
            String hint = e.isUnreachable() || e.isLate() || hasSecret
                    ? ""
                    : "; check the URL's scheme, --join-cacert, --join-cert and --join-key";
            throw new Declined(endpoint, e.reason() + hint, 503);
        } catch (IOException _) {
            throw new Declined(endpoint, "the response is not that of a Muster member; correct --join", 400);
        }
    }

    private String reason(WebResponse<byte[]> response) {
        return switch (response.status()) {
            case 401 ->
                "insufficient credentials; set --join-user (ETCD_JOIN_USER) to name:password of a user with the root role"
                        + (hasSecret ? "" : ", or --join-cert to that user's certificate");
            case 404, 405 -> "it does not support --join; name the client URL of a current Muster member";
            default -> MessageJson.read(response.body()).orElse("HTTP status " + response.status());
        };
    }
}

package io.muster.keyspace.server.config;

import io.muster.common.etcd.Flag;
import io.muster.common.flags.Durations;
import io.muster.common.tls.TlsFiles;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryEtcd;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The flags for discovery by a token in an etcd. Source: the configuration of etcd 3.6; those for the connection
/// mean what they mean for `etcdctl`.
///
/// @param faults called with contradictions between flags
record TokenFlags(FlagValues values, Consumer<String> faults) {
    static final String TOKEN = "discovery-token";
    static final String ENDPOINTS = "discovery-endpoints";

    private static final String ENDPOINT_FORM = "' is not of the form http://host:port; name members of an etcd"
            + " with the v3 API, or a discovery server";

    /// Empty when there was a fault.
    Optional<ClusterSource> read() {
        if (!values.isGiven(TOKEN) || !values.isGiven(ENDPOINTS)) {
            faults.accept(ConfigReader.verifying("both --discovery-token and --discovery-endpoints must be set"));
            return Optional.empty();
        }
        String token = values.text(TOKEN);
        if (!token.matches("[^/\\s]+") || token.startsWith(".")) {
            faults.accept("--discovery-token=" + token + " is not a token; use the last part of a discovery URL, or the"
                    + " output of uuidgen");
            return Optional.empty();
        }
        List<URI> endpoints = Arrays.stream(values.text(ENDPOINTS).split(",", -1))
                .distinct()
                .flatMap(text -> endpoint(text).stream())
                .toList();
        Path certificate = values.path("discovery-cert");
        Path key = values.path("discovery-key");
        if ((certificate == null) != (key == null)) {
            faults.accept("--discovery-cert and --discovery-key go together; set both or none");
            return Optional.empty();
        }
        String[] login = login();
        return endpoints.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterSource.Token(
                        token,
                        new DiscoveryEtcd(
                                endpoints,
                                new TlsFiles(certificate, key, values.path("discovery-cacert")),
                                values.isOn("discovery-insecure-skip-tls-verify"),
                                login[0],
                                login[1],
                                new DiscoveryEtcd.Limits(
                                        timeout("discovery-dial-timeout"),
                                        timeout("discovery-request-timeout"),
                                        limit("discovery-keepalive-time"),
                                        timeout("discovery-keepalive-timeout")))));
    }

    // As in etcdctl, an address without a scheme is spoken to over TLS when something about TLS is asked for.
    private Optional<URI> endpoint(String text) {
        boolean secure = !values.isOn("discovery-insecure-transport")
                || Stream.of("discovery-cert", "discovery-cacert").anyMatch(values::isGiven);
        try {
            URI uri = new URI(text.contains("://") ? text : (secure ? "https://" : "http://") + text);
            boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            boolean bare = uri.getRawPath().matches("/?") && uri.getRawQuery() == null && uri.getUserInfo() == null;
            if (http && bare && uri.getHost() != null && uri.getPort() > 0) {
                return Optional.of(new URI(uri.getScheme(), null, uri.getHost(), uri.getPort(), null, null, null));
            }
        } catch (URISyntaxException e) {
            // the same fault
        }
        faults.accept("--discovery-endpoints: '" + text + ENDPOINT_FORM);
        return Optional.empty();
    }

    /// User and password; the flag of the user may have both.
    private String[] login() {
        String user = values.text("discovery-user");
        if (user.isEmpty() || values.isGiven("discovery-password")) {
            return new String[] {user, values.text("discovery-password")};
        }
        int colon = user.indexOf(':');
        if (colon < 0) {
            faults.accept("--discovery-user=" + user + " has no password; set --discovery-password");
            return new String[] {user, ""};
        }
        return new String[] {user.substring(0, colon), user.substring(colon + 1)};
    }

    // Zero means no limit.
    private Duration timeout(String flag) {
        Duration given = limit(flag);
        return given.isZero() ? Flag.Kind.Timespan.MAX : given;
    }

    private Duration limit(String flag) {
        return Durations.parse(values.text(flag), Flag.Kind.Timespan.MAX).orElseThrow();
    }
}

package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.common.etcd.HostList;
import io.muster.common.etcd.SecretFlags;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The flags of a server with a cluster secret.
///
/// @param hosts further names and addresses for the server's certificates
/// @param clusterSize the number of initial members that discovery must report
/// @param localTlsDir null for the default
public record SecretConfig(
        SecretSettings settings,
        List<String> hosts,
        int clusterSize,
        @Nullable Path localTlsDir) {
    static final String FILE = "cluster-secret-file";
    static final String HOSTS = "cluster-secret-hosts";
    static final String TRANSITION = "cluster-secret-transition";

    /// Empty without a secret. It reads no files.
    ///
    /// @param dataDir empty if its flags are invalid
    static Optional<SecretConfig> read(FlagValues values, Optional<Path> dataDir, Consumer<String> faults) {
        Path file = values.path(FILE);
        List<String> hosts = HostList.parse(values.text(HOSTS));
        if (file == null) {
            if (!hosts.isEmpty()) {
                faults.accept("--" + HOSTS + " needs --" + FILE
                        + "; set that too, or remove it and add the names to the certificate of --cert-file");
            }
            if (values.isOn(TRANSITION)) {
                faults.accept("--" + TRANSITION + " needs --" + FILE + "; set both or none");
            }
            if (values.isGiven("cluster-size")) {
                // Scripts for etcd set ETCD_CLUSTER_SIZE for their own use.
                values.warn("--cluster-size has no effect without --" + FILE);
            }
            return Optional.empty();
        }
        for (String flag : SecretFlags.REPLACED) {
            if (flag.endsWith("auto-tls") ? values.isOn(flag) : values.isGiven(flag)) {
                faults.accept("--" + flag + " cannot be combined with --" + FILE
                        + ", which provides all certificates; remove one of the two");
            }
        }
        if (values.dialect() == Dialect.V0_4) {
            faults.accept("etcd 0.4's bootstrap cannot use --" + FILE + "; remove --compat=0.4");
        }
        if (values.count("cluster-size") < 1) {
            faults.accept("--cluster-size=0 is invalid; use the size of the discovery token");
        }
        boolean transition = values.isOn(TRANSITION);
        if (transition) {
            values.warn("--" + TRANSITION
                    + " allows connections without TLS; remove it once all URLs of the cluster are https");
            if (!hosts.isEmpty() && !servesClientsWithTls(values)) {
                faults.accept("--" + HOSTS + " has no effect without TLS; add an https URL to --listen-client-urls");
            }
        } else {
            refusePlainUrls(values, faults);
        }
        return Optional.of(new SecretConfig(
                new SecretSettings(
                        dataDir.map(data -> new SecretFile(file, data)).orElseGet(() -> new SecretFile(file)),
                        transition,
                        InstantSource.system()),
                hosts,
                values.count("cluster-size"),
                values.path("local-tls-dir")));
    }

    /// The certificate that proves possession of the secret to a client port.
    public SecretTls holder() {
        return SecretTls.ofClient(settings, new CertifiedClient.Holder());
    }

    private static boolean servesClientsWithTls(FlagValues values) {
        return Stream.of("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")
                .map(values::text)
                .anyMatch(urls -> urls.contains("https://") || urls.contains("unixs://"));
    }

    // On loopback too, or every local user could run fleet units as root.
    private static void refusePlainUrls(FlagValues values, Consumer<String> faults) {
        for (String flag : SecretFlags.URLS) {
            SecretFlags.plainUrl(values.isGiven(flag) ? values.text(flag) : "")
                    .ifPresent(url -> faults.accept(
                            "--" + flag + " has " + url + ", but a cluster secret needs TLS; use https, or set --"
                                    + TRANSITION + " while an existing cluster adopts the secret"));
        }
    }
}

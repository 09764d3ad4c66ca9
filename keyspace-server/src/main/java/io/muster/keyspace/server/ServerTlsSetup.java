package io.muster.keyspace.server;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.OffsetClock;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.SelfSigned;
import io.muster.http.tls.ServerTls;
import io.muster.http.tls.TlsSettings;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.config.TlsConfig;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.storage.DataDir;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS of a server: of its ports, and of its connections to members. [TlsCheck] validates the same files
/// without side effects.
///
/// @param clients null when no client port uses TLS
/// @param metricsAndProxy the same for metrics URLs and a proxy's client URLs
/// @param peers null when no peer port uses TLS
/// @param toClientPorts for the requests that a proxy forwards
/// @param policy the rules before the server has found its cluster
record ServerTlsSetup(
        @Nullable ServerTls clients,
        @Nullable ServerTls metricsAndProxy,
        @Nullable ServerTls peers,
        ClientTls toPeers,
        ClientTls toClientPorts,
        TlsPolicy policy) {
    private static final TlsFiles NO_FILES = new TlsFiles(null, null, List.of());

    /// Reads the files, or creates self-signed ones if configured.
    ///
    /// @throws StartFailure naming the file, and the certificate if there is one
    static ServerTlsSetup of(ServerConfig config) throws StartFailure {
        try {
            TlsPolicy policy = TlsPolicy.of(config);
            ServerTlsSetup setup = of(config, policy);
            peerCertificateWarning(policy).ifPresent(log()::warn);
            return setup;
        } catch (UnusableTls e) {
            throw new StartFailure(refusal(e), e);
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private static ServerTlsSetup of(ServerConfig config, TlsPolicy policy) throws UnusableTls {
        TlsSettings ofClients = config.tls().clients();
        TlsSettings ofPeers = config.tls().peers();
        ServerTls clients = null;
        ServerTls metricsAndProxy = null;
        ServerTls peers = null;
        if (TlsPolicy.isSecure(config.addresses().listenOutside())) {
            TlsSource files = served(config, ofClients, config.addresses().listenOutside(), "client");
            clients = ServerTls.of(files, policy.clients(), ofClients.rules());
            // The cluster's mode may tell the rules for clients and metrics apart later.
            metricsAndProxy = policy.metricsAndProxy().equals(policy.clients())
                            && !TlsPolicy.isSecure(config.addresses().listenMetrics())
                            && !mayBeProxy(config)
                    ? clients
                    : ServerTls.of(files, policy.metricsAndProxy(), ofClients.rules());
        }
        if (TlsPolicy.isSecure(policy.peerUrls())) {
            peers = ServerTls.of(served(config, ofPeers, policy.peerUrls(), "peer"), policy.peers(), ofPeers.rules());
        }
        if (config.tls().secret().isPresent()) {
            SecretSettings secret = config.tls().secret().get().settings();
            log().info(
                            "using the cluster secret with fingerprint {}",
                            secret.file().load());
            return new ServerTlsSetup(
                    clients,
                    metricsAndProxy,
                    peers,
                    ClientTls.of(config.tls().toPeers(), ofPeers.rules(), null),
                    ClientTls.of(SecretTls.ofClient(secret, new CertifiedClient.Proxy()), ofClients.rules(), null),
                    policy);
        }
        ClientTls toPeers = ofPeers.selfSigned()
                ? ClientTls.believingAnybody(NO_FILES, ofPeers.rules().protocols())
                : dialing(ofPeers, srvDomain(config, policy));
        ClientTls toClientPorts = forwardsWithClientFiles(policy) ? dialing(ofClients, null) : toPeers;
        return new ServerTlsSetup(clients, metricsAndProxy, peers, toPeers, toClientPorts, policy);
    }

    /// The TLS of the listeners for clients.
    List<ServerTls> clientPorts() {
        return Stream.of(clients, metricsAndProxy)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /// Applies rules to the ports, and logs their outcome.
    void enforce(TlsPolicy rules) {
        if (clients != null) {
            clients.require(rules.clients());
        }
        if (metricsAndProxy != null && !metricsAndProxy.equals(clients)) {
            metricsAndProxy.require(rules.metricsAndProxy());
        }
        if (peers != null) {
            peers.require(rules.peers());
        }
        if (rules.peers().required() && !policy.peers().required()) {
            try {
                peerCertificateWarning(rules).ifPresent(log()::warn);
            } catch (UnusableTls e) {
                log().warn("cannot check the peer certificate: {}", e.line());
            }
        }
        rules.warnings().forEach(log()::warn);
        rules.addressCheckNotice().ifPresent(log()::info);
    }

    /// The conditions of files that have changed and cannot be used.
    List<Problem> conditions(TlsConfig config) {
        Stream<Problem> certificates = Stream.concat(
                        Stream.of(clients, metricsAndProxy, peers)
                                .filter(Objects::nonNull)
                                .map(ServerTls::reloadFailure),
                        Stream.of(toPeers, toClientPorts).map(ClientTls::reloadFailure))
                .flatMap(Optional::stream)
                .map(reason -> reloadProblem(
                        false, "the previous certificates stay in use, and the next start will fail: " + reason));
        Stream<Problem> lists = Stream.of(config.clients(), config.peers())
                .flatMap(settings -> Stream.ofNullable(settings.rules().crl()))
                .flatMap(crl -> crl.failure().stream())
                .map(reason ->
                        reloadProblem(true, "all certificates are rejected until the CRL is readable: " + reason));
        return Stream.concat(lists, certificates).toList();
    }

    private static Problem reloadProblem(boolean error, String problem) {
        return new Problem(
                error,
                BackgroundJob.TLS_RELOAD.check(),
                "",
                problem,
                "correct the file; the server reloads it without a restart");
    }

    static String refusal(UnusableTls cause) {
        return "cannot speak TLS: " + cause.line();
    }

    /// The directory of a self-signed certificate.
    static Path fixtures(ServerConfig config, String kind) {
        return config.dataDir().resolve("fixtures").resolve(kind);
    }

    static boolean forwardsWithClientFiles(TlsPolicy policy) {
        return policy.proxyUsesClientFiles() && mayBeProxy(policy.config());
    }

    private static boolean mayBeProxy(ServerConfig config) {
        return config.mode() != ServerMode.MEMBER || ClusterFile.isProxy(config.dataDir());
    }

    /// A warning when members with the same settings would reject this member's certificate.
    static Optional<String> peerCertificateWarning(TlsPolicy policy) throws UnusableTls {
        TlsSettings peers = policy.config().tls().peers();
        if (peers.selfSigned() || !TlsPolicy.isSecure(policy.peerUrls())) {
            return Optional.empty();
        }
        Optional<String> rejection = policy.peers().required() ? peers.rejectionAsClient() : Optional.empty();
        for (ServerUrl url : policy.config().addresses().advertisePeers()) {
            if (rejection.isEmpty() && url.text().startsWith("https:")) {
                rejection = peers.rejectionAsServer(url.host());
            }
        }
        return rejection.map(reason -> "members with the same settings will reject " + reason
                + "; reissue the certificate, or correct the peer TLS settings");
    }

    private static ClientTls dialing(TlsSettings settings, @Nullable String serverName) throws UnusableTls {
        return ClientTls.of(Objects.requireNonNullElse(settings.outgoing(), NO_FILES), settings.rules(), serverName);
    }

    // As in etcd, this applies only to the run that looks up the records.
    private static @Nullable String srvDomain(ServerConfig config, TlsPolicy policy) {
        if (!(config.source() instanceof ClusterSource.DnsRecords records)
                || !policy.checksSrvDomain()
                || DataDir.inspect(config.dataDir()).isPresent()
                || ClusterFile.isProxy(config.dataDir())) {
            return null;
        }
        log().info(
                        "https peers must have a certificate for the SRV domain {}, as in etcd 3, because {};"
                                + " --peer-trusted-ca-file or --compat=2.3 checks their hostnames instead",
                        records.domain(),
                        policy.reason());
        return records.domain();
    }

    private static TlsSource served(ServerConfig config, TlsSettings settings, List<ServerUrl> endpoints, String kind)
            throws UnusableTls {
        if (config.tls().secret().isPresent()) {
            boolean peer = kind.equals("peer");
            return SecretTls.ofPort(
                    config.tls().secret().get().settings(),
                    peer ? DerivedCa.Port.PEER : DerivedCa.Port.CLIENT,
                    CertifiedHosts.of(config)::current);
        }
        TlsFiles given = Objects.requireNonNullElse(settings.files(), NO_FILES);
        if (!settings.selfSigned()) {
            return given;
        }
        List<String> hosts = endpoints.stream()
                .map(ServerUrl::host)
                .flatMap(host -> host.isEmpty() ? Stream.of("localhost", "127.0.0.1") : Stream.of(host))
                .distinct()
                .toList();
        TlsFiles made =
                SelfSigned.in(fixtures(config, kind), hosts, config.tls().selfSignedYears(), OffsetClock.ofProcess());
        return new TlsFiles(made.certificate(), made.key(), given.authorities());
    }

    // Not a constant, because the first logger fixes the log level, and a check of the configuration needs none.
    private static Logger log() {
        return LoggerFactory.getLogger(ServerTlsSetup.class);
    }
}

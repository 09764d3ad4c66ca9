package io.muster.keyspace.server.config;

import io.muster.common.etcd.ReplaceAfter;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsSource;
import io.muster.member.cluster.PeerUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The flags of `--join`.
///
/// @param endpoints client URLs of the cluster; empty for `auto` and `kubernetes`
/// @param login `name:password`; empty for none
/// @param tls the files for connections to client ports
/// @param replaceAfter how long any member must have been unreachable to be replaced; zero for never
/// @param pod present for `kubernetes`
public record JoinSettings(
        List<String> endpoints, String login, TlsSource tls, Duration replaceAfter, Optional<PodSettings> pod) {

    /// Empty without `--join`.
    static Optional<JoinSettings> read(FlagValues values, TlsConfig config, Consumer<String> faults) {
        String join = values.join();
        String after = values.text("join-replace-after");
        ReplaceAfter.fault(after, !join.isEmpty())
                .ifPresent(fault ->
                        faults.accept("--join-replace-after=" + after + " " + fault.problem() + "; " + fault.remedy()));
        if (join.isEmpty()) {
            return Optional.empty();
        }
        List<String> endpoints = List.of("auto", "kubernetes").contains(join)
                ? List.of()
                : Stream.of(join.split(",", -1))
                        .map(url -> url.strip().replaceFirst("/$", ""))
                        .distinct()
                        .toList();
        for (String url : endpoints) {
            try {
                var _ = PeerUrl.check(url);
            } catch (IllegalArgumentException _) {
                faults.accept("--join has '" + url.replaceFirst("//.*@", "//***@")
                        + "'; use auto, or client URLs of the form http://host:port");
            }
        }
        String login = values.text("join-user");
        if (!login.isEmpty() && !login.contains(":")) {
            faults.accept("--join-user has no password; use name:password");
        }
        Path certificate = values.path("join-cert");
        Path key = values.path("join-key");
        if ((certificate == null) != (key == null)) {
            faults.accept("--join-cert and --join-key go together; set both or none");
            return Optional.empty();
        }
        TlsFiles own = TlsConfig.outgoing(config.clients());
        Path ca = values.path("join-cacert");
        List<Path> authorities = ca == null ? own.authorities() : List.of(ca);
        TlsFiles files = certificate == null
                ? new TlsFiles(own.certificate(), own.key(), authorities)
                : new TlsFiles(certificate, key, authorities);
        return Optional.of(new JoinSettings(
                endpoints,
                login,
                config.secret().isPresent() ? config.toClientPorts() : files,
                ReplaceAfter.parse(after),
                join.equals("kubernetes") ? PodSettings.read(values, faults) : Optional.empty()));
    }

    public boolean isAuto() {
        return endpoints.isEmpty() && pod.isEmpty();
    }

    /// Omits the password.
    @Override
    public String toString() {
        return pod.isPresent() ? "kubernetes" : isAuto() ? "auto" : String.join(",", endpoints);
    }
}

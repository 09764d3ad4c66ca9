package io.muster.keyspace.server.config;

import io.muster.common.etcd.Etcd3Flags;
import io.muster.common.etcd.Flag;
import io.muster.common.tls.TlsFiles;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.RevocationList;
import io.muster.http.tls.TlsProtocols;
import io.muster.http.tls.TlsRules;
import io.muster.http.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reader of the TLS flags. There are two sets of them: one for clients, and one for members with the
/// prefix `peer-`. Warnings and error messages are etcd's. It reads no files.
///
/// @param faults called with contradictions between flags
record TlsFlags(FlagValues values, List<String> faults) {
    private static final String SKIP_SAN = "peer-skip-client-san-verification";
    private static final String VALIDITY = "self-signed-cert-validity";
    // The longest period that etcd can represent.
    private static final int MAX_YEARS = 292;

    /// The other implemented flags that only a configuration for etcd 3 has.
    private static final List<String> ETCD3 = List.of(
            "config-file",
            "listen-client-http-urls",
            "log-level",
            "log-output",
            "log-outputs",
            "log-format",
            "discovery-srv-name");

    /// The flags of etcd 3 that Muster has had since its first release. The first one given counts.
    static final List<String> SHARED =
            List.of("enable-v2", "auto-tls", "peer-auto-tls", "listen-metrics-urls", "logger", "discovery-token");

    /// Reads all TLS flags.
    ///
    /// @param peers the peer URLs that this server listens on
    TlsConfig read(List<ServerUrl> clients, List<ServerUrl> peers, Optional<Path> dataDir) {
        TlsProtocols protocols = new TlsProtocolFlags(values, faults).read();
        Optional<SecretConfig> secret = SecretConfig.read(values, dataDir, faults::add);
        var ofSecret = new TlsSettings(null, null, true, false, TlsRules.of(protocols));
        TlsSettings ofClients = secret.isPresent() ? ofSecret : read("client", "", clients, protocols);
        TlsSettings ofPeers = secret.isPresent() ? ofSecret : read("peer", "peer-", peers, protocols);
        int given = values.count(VALIDITY);
        // In etcd's configuration file, 0 selects the default.
        int years = given == 0 && values.isGiven("config-file") ? 1 : given;
        if ((ofClients.selfSigned() || ofPeers.selfSigned()) && (years < 1 || years > MAX_YEARS)) {
            faults.add("--" + VALIDITY + "=" + years + " is invalid; use 1 to " + MAX_YEARS + " years");
        }
        return new TlsConfig(
                ofClients,
                ofPeers,
                years,
                values.isOn(SKIP_SAN) || values.isOn("experimental-" + SKIP_SAN),
                firstGiven(etcd3Flags()),
                firstGiven(SHARED.stream()),
                secret);
    }

    /// The flags that only a configuration for etcd 3 has.
    static Stream<String> etcd3Flags() {
        // etcd has no --enable-v3, so that flag says nothing about the version that the settings were written for.
        Stream<String> listed = Stream.concat(Etcd3Flags.tls().stream(), Etcd3Flags.all().stream())
                .map(Flag::name)
                .filter(name -> !name.equals("enable-v3"));
        return Stream.concat(ETCD3.stream(), listed);
    }

    private Optional<String> firstGiven(Stream<String> flags) {
        return flags.filter(name -> values.table().named(name).isPresent() && values.isGiven(name))
                .findFirst();
    }

    private TlsSettings read(String kind, String prefix, List<ServerUrl> listen, TlsProtocols protocols) {
        if (!isPair(prefix) || !isPair(prefix + "client-")) {
            return TlsSettings.NONE;
        }
        Path bygone = values.path(prefix + "ca-file");
        if (bygone != null) {
            values.warn("--" + prefix + "ca-file is deprecated; use --" + prefix + "trusted-ca-file with --" + prefix
                    + "client-cert-auth");
        }
        List<Path> trusted = Stream.of(bygone, values.path(prefix + "trusted-ca-file"))
                .filter(Objects::nonNull)
                .toList();
        TlsFiles files = files(prefix, trusted);
        boolean hasCertificate = files != null && files.certificate() != null;
        boolean demanding = values.isOn(prefix + "client-cert-auth") || bygone != null;
        boolean selfSigned = values.isOn(prefix + "auto-tls") && !hasCertificate;
        List<String> restrictions = Stream.of("-crl-file", "-cert-allowed-cn", "-cert-allowed-hostname")
                .map(suffix -> kind + suffix)
                .filter(this::isSet)
                .toList();
        for (ServerUrl endpoint : listen) {
            if (endpoint.secure() && !hasCertificate && !selfSigned) {
                faults.add("cannot listen on TLS for " + endpoint + ": KeyFile and CertFile are not presented; set "
                        + pair(prefix) + ", or --" + prefix + "auto-tls for a trial");
            }
            String plain = "The scheme of " + kind + " url " + endpoint + " is HTTP while ";
            if (!endpoint.secure() && hasCertificate) {
                values.warn(plain + kind + " key/cert files are presented. Ignored " + kind + " key/cert files.");
            }
            if (!endpoint.secure() && demanding) {
                values.warn(plain + kind + " cert auth (--" + prefix + "client-cert-auth) is enabled. Ignored " + kind
                        + " cert auth for this url.");
            } else if (!endpoint.secure()) {
                restrictions.forEach(flag -> values.warn(plain + "--" + flag + " is set. Ignored for this url."));
            }
        }
        if (demanding && trusted.isEmpty()) {
            values.warn("--" + prefix + "client-cert-auth without --" + prefix
                    + "trusted-ca-file accepts every client with a certificate from a public authority");
        }
        boolean unverifiedPeers = selfSigned && kind.equals("peer");
        if (unverifiedPeers && demanding) {
            values.warn("members with --peer-auto-tls have no certificate that --peer-client-cert-auth accepts, so"
                    + " they cannot connect to each other; remove one of the two flags");
        }
        for (String flag : restrictions) {
            if (unverifiedPeers) {
                faults.add("--" + flag + " cannot be enforced with --peer-auto-tls, which verifies no certificate;"
                        + " remove one of the two");
            } else if (!demanding && trusted.isEmpty() && listen.stream().anyMatch(ServerUrl::secure)) {
                faults.add("--" + flag + " cannot be enforced while clients need no certificate; set --" + prefix
                        + "client-cert-auth and --" + prefix + "trusted-ca-file, or remove it");
            }
        }
        TlsFiles outgoing = isSet(prefix + "client-cert-file") ? files(prefix + "client-", trusted) : files;
        return new TlsSettings(files, outgoing, demanding, selfSigned, rules(kind, protocols));
    }

    private TlsRules rules(String kind, TlsProtocols protocols) {
        Path crl = values.path(kind + "-crl-file");
        List<String> commonNames = names(kind + "-cert-allowed-cn");
        List<String> hostnames = names(kind + "-cert-allowed-hostname");
        if (!commonNames.isEmpty() && !hostnames.isEmpty()) {
            faults.add("--" + kind + "-cert-allowed-cn and --" + kind
                    + "-cert-allowed-hostname are mutually exclusive; set only one");
        }
        return new TlsRules(protocols, crl == null ? null : new RevocationList(crl), commonNames, hostnames);
    }

    // etcd 3.5 takes a list. Earlier versions take one name, which may contain commas.
    private List<String> names(String flag) {
        String text = values.text(flag);
        return Stream.concat(Stream.of(text.split(",", -1)), Stream.of(text))
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    private @Nullable TlsFiles files(String prefix, List<Path> trusted) {
        Path certificate = values.path(prefix + "cert-file");
        Path key = values.path(prefix + "key-file");
        if (certificate != null && key != null) {
            return new TlsFiles(certificate, key, trusted);
        }
        return trusted.isEmpty() ? null : new TlsFiles(null, null, trusted);
    }

    private boolean isPair(String prefix) {
        boolean isPair = isSet(prefix + "cert-file") == isSet(prefix + "key-file");
        if (!isPair) {
            faults.add(pair(prefix) + " go together; set both or none");
        }
        return isPair;
    }

    private boolean isSet(String flag) {
        return !values.text(flag).isEmpty();
    }

    private static String pair(String prefix) {
        return "--" + prefix + "cert-file and --" + prefix + "key-file";
    }
}

package io.muster.common.etcd;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// How a cluster secret restricts the other flags, for the server and for the validation of user-data.
public final class SecretFlags {
    /// The flags that cannot be combined with a secret.
    public static final List<String> REPLACED = List.of(
            "auto-tls",
            "ca-file",
            "cert-file",
            "key-file",
            "trusted-ca-file",
            "client-cert-file",
            "client-key-file",
            "client-crl-file",
            "client-cert-allowed-cn",
            "client-cert-allowed-hostname",
            "peer-auto-tls",
            "peer-ca-file",
            "peer-cert-file",
            "peer-key-file",
            "peer-trusted-ca-file",
            "peer-client-cert-file",
            "peer-client-key-file",
            "peer-crl-file",
            "peer-cert-allowed-cn",
            "peer-cert-allowed-hostname",
            "join-cacert",
            "join-cert",
            "join-key");

    /// The flags whose URLs must use TLS, except while a cluster adopts the secret.
    public static final List<String> URLS = List.of(
            "listen-client-urls",
            "listen-client-http-urls",
            "advertise-client-urls",
            "listen-peer-urls",
            "initial-advertise-peer-urls",
            "initial-cluster",
            "join");

    private static final Pattern PLAIN = Pattern.compile("(?i)\\b(http|unix)://[^,\\s]*");

    private SecretFlags() {}

    /// The first URL without TLS in a flag's value.
    public static Optional<String> plainUrl(String value) {
        return PLAIN.matcher(value).results().findFirst().map(url -> url.group().replaceFirst("//.*@", "//***@"));
    }
}

package io.muster.keyspace.server.config;

import io.muster.http.tls.TlsProtocols;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The reader of `--tls-min-version`, `--tls-max-version` and `--cipher-suites`.
///
/// @param faults called with invalid and contradictory values
record TlsProtocolFlags(FlagValues values, List<String> faults) {
    private static final String TLS12 = "TLS1.2";
    private static final String TLS13 = "TLS1.3";

    /// The suites for TLS 1.2 in Go's `crypto/tls`.
    private static final Set<String> GO_SUITES = Set.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
            "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
            "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_RSA_WITH_RC4_128_SHA");

    TlsProtocols read() {
        String min = version("tls-min-version", TLS12);
        String max = version("tls-max-version", TLS13);
        if (min.compareTo(max) > 0) {
            faults.add("min version (" + min + ") is greater than max version (" + max
                    + "); change --tls-min-version or --tls-max-version");
        }
        List<String> named = Stream.of(values.text("cipher-suites").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        if (min.equals(TLS13) && !named.isEmpty()) {
            faults.add("cipher suites cannot be configured when only TLS1.3 is enabled; remove --cipher-suites");
        }
        List<String> suites = named.isEmpty() ? List.of() : usable(named);
        boolean hasSuites = named.isEmpty() || !suites.isEmpty();
        if (!hasSuites && max.equals(TLS12)) {
            faults.add("--cipher-suites has no usable suite for --tls-max-version=TLS1.2; add one such as"
                    + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
        }
        if (min.equals(TLS13) || !hasSuites) {
            return new TlsProtocols(List.of("TLSv1.3"), List.of());
        }
        return new TlsProtocols(max.equals(TLS12) ? List.of("TLSv1.2") : List.of(), suites);
    }

    private String version(String flag, String preset) {
        String text = values.text(flag);
        if (text.equals(TLS12) || text.equals(TLS13)) {
            return text;
        }
        if (!text.isEmpty()) {
            faults.add("unexpected TLS version \"" + text + "\" (must be one of: TLS1.2, TLS1.3) for --" + flag);
        }
        return preset;
    }

    private List<String> usable(List<String> named) {
        List<String> supported = TlsProtocols.supportedSuites();
        List<String> usable = new ArrayList<>();
        List<String> disabled = new ArrayList<>();
        for (String name : named) {
            // Go has a second, shorter name for these suites.
            String suite = name.endsWith("_WITH_CHACHA20_POLY1305") ? name + "_SHA256" : name;
            if (GO_SUITES.contains(suite)) {
                (supported.contains(suite) ? usable : disabled).add(suite);
            } else if (!TlsProtocols.TLS13_SUITES.contains(suite)) {
                faults.add("unexpected TLS cipher suite \"" + name + "\" in --cipher-suites; use Go's names, such as"
                        + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
            }
        }
        if (!disabled.isEmpty()) {
            values.warn("--cipher-suites: the Java runtime disables " + String.join(", ", disabled) + " as insecure"
                    + (usable.isEmpty() ? ", so only TLS 1.3 is available" : ""));
        }
        return usable;
    }
}

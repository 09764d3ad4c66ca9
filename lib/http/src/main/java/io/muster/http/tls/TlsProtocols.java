package io.muster.http.tls;

import io.muster.common.tls.TlsFiles;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/// The allowed TLS versions and cipher suites.
///
/// @param versions the JDK's names, such as `TLSv1.2`; empty for its defaults
/// @param cipherSuites the suites for TLS 1.2; empty for the defaults. As in Go, those of TLS 1.3 are always enabled
public record TlsProtocols(List<String> versions, List<String> cipherSuites) {
    public static final TlsProtocols DEFAULT = new TlsProtocols(List.of(), List.of());

    /// The cipher suites of TLS 1.3.
    public static final List<String> TLS13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /// The cipher suites that the Java runtime supports and has not disabled as insecure.
    public static List<String> supportedSuites() {
        return List.of(TlsFiles.trustingNobody().getSupportedSSLParameters().getCipherSuites());
    }

    void restrict(SSLEngine engine) {
        if (!versions.isEmpty()) {
            engine.setEnabledProtocols(versions.toArray(String[]::new));
        }
        if (!cipherSuites.isEmpty()) {
            Stream<String> tls13 = Stream.of(engine.getEnabledCipherSuites()).filter(TLS13_SUITES::contains);
            engine.setEnabledCipherSuites(
                    Stream.concat(tls13, cipherSuites.stream()).toArray(String[]::new));
        }
    }
}

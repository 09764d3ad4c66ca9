package io.muster.http.tls;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TrustedCas;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;

/// The client certificates that proxies without the cluster secret pass on. Any client with a certificate can pose as
/// such a proxy, and certificates are public, so a claim must never grant anything. Thread-safe.
public final class ClaimedCertificates {
    /// The HTTP header and gRPC metadata: the certificate, then its CAs, in base64 and separated by commas.
    public static final String HEADER = "muster-claimed-certificate";

    private static final int CHARS_MAX = 8 << 10;
    private static final int CACHED_MAX = 256;

    private final @Nullable TrustedCas cas;
    // A proxy's connection carries the requests of many clients in turn.
    private final Map<String, Claimed> cached = new ConcurrentHashMap<>();

    /// A claim of a certificate that a CA of the listener has signed.
    ///
    /// @param name the name to show; empty for none
    public record Claimed(String name, List<X509Certificate> chain) {}

    /// @param cas null if the listener has no CA file
    ClaimedCertificates(@Nullable TrustedCas cas) {
        this.cas = cas;
    }

    /// For a proxy: the value of [#HEADER] for the client of a connection.
    public static Optional<String> toPassOn(EndPoint endPoint) {
        if (RequestCertificates.isCertified(endPoint)) {
            return Optional.empty();
        }
        StringJoiner value = new StringJoiner(",");
        for (X509Certificate certificate : ClientAdmission.chain(endPoint)) {
            String encoded = Base64.getEncoder().encodeToString(Pem.der(certificate));
            if (value.length() + encoded.length() >= CHARS_MAX) {
                break;
            }
            value.add(encoded);
        }
        return Optional.of(value.toString()).filter(text -> !text.isEmpty());
    }

    /// For a proxy: names its client in the headers that it forwards, whatever the client has claimed.
    public static void passOn(EndPoint endPoint, HttpFields.Mutable headers) {
        headers.remove(HEADER);
        toPassOn(endPoint).ifPresent(value -> headers.put(HEADER, value));
    }

    /// For a member: the claim of a request. Empty if it is malformed or not trusted, or its sender has no certificate.
    public static Optional<Claimed> of(EndPoint endPoint, @Nullable String header) {
        return header == null || header.length() > CHARS_MAX
                ? Optional.empty()
                : ClientAdmission.claims(endPoint).flatMap(claims -> claims.read(header));
    }

    private Optional<Claimed> read(String header) {
        Claimed known = cached.get(header);
        if (known != null) {
            return Optional.of(known);
        }
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (String encoded : header.split(",", -1)) {
                chain.add(Pem.certificate(Base64.getDecoder().decode(encoded)));
            }
        } catch (CertificateException | IllegalArgumentException _) {
            return Optional.empty();
        }
        Optional<Claimed> claimed = path(chain)
                .map(path ->
                        new Claimed(CertifiedClient.displayName(path.getFirst()).orElse(""), path));
        if (cached.size() >= CACHED_MAX) {
            cached.clear();
        }
        claimed.ifPresent(trusted -> cached.put(header, trusted));
        return claimed;
    }

    /// See [TrustedCas#clientPath]; empty if the chain is not trusted.
    Optional<List<X509Certificate>> path(List<X509Certificate> chain) {
        try {
            return cas == null ? Optional.empty() : Optional.of(cas.clientPath(chain));
        } catch (CertificateException | RuntimeException _) {
            return Optional.empty();
        }
    }
}

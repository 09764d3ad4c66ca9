package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.TlsIdentity;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The secrets of a cluster: one, or two during a rotation. The first signs, and all are trusted.
public final class SecretRing {
    private static final int MAX_SECRETS = 2;

    private final List<ClusterSecret> secrets;
    private final Map<DerivedCa.Port, List<DerivedCa>> cas = new ConcurrentHashMap<>();
    private final Map<ClusterSecret, SigningKey> heartbeatKeys = new ConcurrentHashMap<>();

    public SecretRing(List<ClusterSecret> secrets) {
        this.secrets = secrets.stream().distinct().toList();
        if (this.secrets.isEmpty()) {
            throw new IllegalArgumentException("it has no cluster secret; create one with etcdctl secret new");
        }
        if (this.secrets.size() > MAX_SECRETS) {
            throw new IllegalArgumentException(
                    "it has " + this.secrets.size() + " cluster secrets; keep one, or two during a rotation");
        }
    }

    /// Reads one secret per line, and skips empty lines and comments.
    ///
    /// @throws IllegalArgumentException with the cause and the remedy, but without the text
    public static SecretRing parse(String text) {
        List<ClusterSecret> secrets = new ArrayList<>();
        List<String> lines = text.replace("\uFEFF", "").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceFirst("#.*", "");
            try {
                if (!line.isBlank()) {
                    secrets.add(ClusterSecret.parse(line));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return new SecretRing(secrets);
    }

    public List<ClusterSecret> secrets() {
        return secrets;
    }

    /// The text that [#parse] reads.
    public String reveal() {
        return secrets.stream().map(secret -> secret.reveal() + "\n").collect(Collectors.joining());
    }

    /// The CAs of a port, in the order of the secrets.
    public List<DerivedCa> cas(DerivedCa.Port port) {
        return cas.computeIfAbsent(
                port,
                _ -> secrets.stream().map(secret -> new DerivedCa(secret, port)).toList());
    }

    public List<X509Certificate> trusted(DerivedCa.Port port) {
        return cas(port).stream().map(DerivedCa::certificate).toList();
    }

    /// The keys that sign the cluster's heartbeat, in the order of the secrets.
    public List<SigningKey> heartbeatKeys() {
        return secrets.stream()
                .map(secret -> heartbeatKeys.computeIfAbsent(secret, _ -> SigningKey.derive(secret, "heartbeat")))
                .toList();
    }

    /// Public names for the secrets: the fingerprints of their client CAs.
    public List<String> fingerprints() {
        return cas(DerivedCa.Port.CLIENT).stream().map(DerivedCa::fingerprint).toList();
    }

    /// The secret with this fingerprint.
    public Optional<ClusterSecret> find(String fingerprint) {
        int line = fingerprints().indexOf(fingerprint);
        return line < 0 ? Optional.empty() : Optional.of(secrets.get(line));
    }

    /// A new key with a client certificate from the first secret.
    public TlsIdentity issue(CertifiedClient client, Instant now, Duration lifetime) {
        return issue(DerivedCa.Port.CLIENT, (ca, key) -> ca.issue(client, key, now, lifetime));
    }

    TlsIdentity issue(DerivedCa.Port port, BiFunction<DerivedCa, PublicKey, X509Certificate> sign) {
        KeyPair keys = CertificateTemplate.newKeys();
        return new TlsIdentity(sign.apply(cas(port).getFirst(), keys.getPublic()), keys.getPrivate(), trusted(port));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SecretRing ring && secrets.equals(ring.secrets);
    }

    @Override
    public int hashCode() {
        return secrets.hashCode();
    }

    @Override
    public String toString() {
        return String.join(",", fingerprints());
    }
}

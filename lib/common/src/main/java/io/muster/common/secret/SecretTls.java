package io.muster.common.secret;

import static io.muster.common.tls.SelfIssued.BACKDATING;
import static io.muster.common.tls.SelfIssued.LIFETIME;
import static io.muster.common.tls.SelfIssued.RENEWAL;

import io.muster.common.tls.CertificateTemplate.Purpose;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.TrustedCas;
import io.muster.common.tls.UnusableTls;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A certificate that a holder of the secret issues for itself. It is renewed at the first use after it has become
/// due, which needs neither a quorum nor a running process in between.
public final class SecretTls implements TlsSource {
    private final SecretSettings settings;
    private final DerivedCa.Port port;
    private final Supplier<List<String>> hosts;
    private final Signer signer;

    // Guarded by this.
    private @Nullable Issued issued;

    private interface Signer {
        X509Certificate sign(DerivedCa ca, PublicKey key, List<String> hosts, Instant from, Instant until);
    }

    private record Issued(SecretRing ring, List<String> hosts, Instant at, TlsIdentity identity) {
        // A clock that was set back may have been wrong, so others may not accept the certificate yet.
        boolean isDue(Instant now) {
            return now.isBefore(at) || !now.isBefore(at.plus(RENEWAL));
        }
    }

    private SecretTls(SecretSettings settings, DerivedCa.Port port, Supplier<List<String>> hosts, Signer signer) {
        this.settings = settings;
        this.port = port;
        this.hosts = hosts;
        this.signer = signer;
    }

    /// For a port at these hosts. That of the peer port also connects to other peers.
    public static SecretTls ofPort(SecretSettings settings, DerivedCa.Port port, List<String> hosts) {
        return ofPort(settings, port, () -> hosts);
    }

    /// The same for hosts that may change. The next connection then gets a new certificate.
    public static SecretTls ofPort(SecretSettings settings, DerivedCa.Port port, Supplier<List<String>> hosts) {
        Purpose purpose = port == DerivedCa.Port.PEER ? Purpose.SERVER_AND_CLIENT : Purpose.SERVER;
        return new SecretTls(
                settings, port, hosts, (ca, key, names, from, until) -> ca.issue(purpose, names, key, from, until));
    }

    /// For connections to client ports.
    public static SecretTls ofClient(SecretSettings settings, CertifiedClient client) {
        return new SecretTls(
                settings,
                DerivedCa.Port.CLIENT,
                List::of,
                (ca, key, _, from, until) -> ca.issue(client, key, from, until));
    }

    /// The certificate for the next connection.
    public synchronized TlsIdentity identity() throws UnusableTls {
        SecretRing ring = settings.file().load();
        Instant now = settings.clock().instant();
        List<String> names = hosts.get();
        if (issued == null || !issued.ring().equals(ring) || !issued.hosts().equals(names) || issued.isDue(now)) {
            TlsIdentity identity = ring.issue(
                    port, (ca, key) -> signer.sign(ca, key, names, now.minus(BACKDATING), now.plus(LIFETIME)));
            issued = new Issued(ring, names, now, identity);
        }
        return issued.identity();
    }

    @Override
    public SSLContext context(ChainCheck check) throws UnusableTls {
        return identity().context(check);
    }

    @Override
    public TrustedCas trustedCas() throws UnusableTls {
        return new TrustedCas(Set.copyOf(identity().cas()));
    }

    @Override
    public String stamp() {
        try {
            return identity().certificate().getSerialNumber().toString();
        } catch (UnusableTls e) {
            return e.line();
        }
    }

    @Override
    public Optional<TlsFiles.Validity> validity() {
        return Optional.empty();
    }

    @Override
    public String origin() {
        return "issued from " + settings.file().path();
    }

    @Override
    public boolean allowsPlain() {
        return settings.transition();
    }

    @Override
    public List<String> secrets() {
        return settings.file().current().fingerprints();
    }

    @Override
    public boolean stillTrusts(X509Certificate verified) {
        return settings.file().current().cas(port).stream().anyMatch(ca -> ca.isIssuerOf(verified));
    }
}

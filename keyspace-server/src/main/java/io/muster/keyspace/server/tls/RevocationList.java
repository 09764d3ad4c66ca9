package io.muster.keyspace.server.tls;

import io.muster.keyspace.server.process.Reason;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// A file of certificate revocation lists (CRLs) in PEM or DER, read again whenever it changes. While it is
/// unreadable, every certificate is rejected.
///
/// As in etcd, only the serial numbers count; the CRL's issuer, signature and dates are not checked.
public final class RevocationList {
    private static final Pattern PEM_BOUNDARY = Pattern.compile("-----(BEGIN|END) X509 CRL");
    private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08]");

    private final Path file;

    // Guarded by this.
    private String stamp = "";
    private Set<BigInteger> revoked = Set.of();

    public RevocationList(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /// Reads the file if it has changed.
    public synchronized void load() throws UnusableTls {
        String now = TlsFiles.stamp(file);
        if (!now.equals(stamp)) {
            revoked = read();
            stamp = now;
        }
    }

    synchronized void check(List<X509Certificate> chain) throws CertificateException {
        try {
            load();
        } catch (UnusableTls e) {
            throw new CertificateException("rejecting all certificates until the CRL is readable: " + e.line());
        }
        for (X509Certificate certificate : chain) {
            if (revoked.contains(certificate.getSerialNumber())) {
                throw new CertificateException("transport: certificate serial "
                        + certificate.getSerialNumber().toString(16) + " revoked");
            }
        }
    }

    private Set<BigInteger> read() throws UnusableTls {
        byte[] content = Pem.read(file);
        Set<BigInteger> serials = new HashSet<>();
        try {
            List<byte[]> blocks = PemBlock.of(content).stream()
                    .filter(block -> block.label().equals("X509 CRL"))
                    .map(PemBlock::content)
                    .toList();
            // A list that is skipped would admit the certificates in it.
            String text = new String(content, PemBlock.charset(content));
            if (PEM_BOUNDARY.matcher(text).results().count() > 2L * blocks.size()) {
                throw new CRLException("a PEM block is incomplete");
            }
            if (!blocks.isEmpty() && BINARY.matcher(text).find()) {
                throw new CRLException("it mixes PEM with binary data; convert every list to PEM");
            }
            for (byte[] der : blocks.isEmpty() ? List.of(content) : blocks) {
                ByteArrayInputStream lists = new ByteArrayInputStream(der);
                do {
                    X509CRL crl =
                            (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(lists);
                    if (crl.getRevokedCertificates() != null) {
                        crl.getRevokedCertificates().forEach(entry -> serials.add(entry.getSerialNumber()));
                    }
                } while (lists.available() > 0);
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new UnusableTls(file + " is not a certificate revocation list in PEM or DER: " + Reason.of(e), e);
        }
        return serials;
    }
}

package io.muster.http.tls;

import io.muster.common.os.Reason;
import io.muster.common.tls.Pem;
import io.muster.common.tls.PemBlock;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// A file of certificate revocation lists (CRLs) in PEM or DER, read again whenever it changes. While it is
/// unreadable, every certificate is rejected.
///
/// As in etcd, only the serial numbers count; the CRL's issuer, signature and dates are not checked.
public final class RevocationList {
    // Binary data, a PEM boundary or a line of base64: anything that may be part of a list. A checksum in hex is not.
    private static final Pattern NOT_A_COMMENT = Pattern.compile(
            "[\\x00-\\x08]|-----(BEGIN|END)|^\\h*(?!\\p{XDigit}{60})[A-Za-z0-9+/]{60}", Pattern.MULTILINE);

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

    /// Why the file is unusable, if it is.
    public Optional<String> failure() {
        try {
            load();
            return Optional.empty();
        } catch (UnusableTls e) {
            return Optional.of(e.line());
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
            for (byte[] der : lists(content)) {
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

    // Only comments and certificates are skipped, because a skipped list would admit the certificates in it.
    private static List<byte[]> lists(byte[] content) throws CRLException {
        List<PemBlock> blocks = PemBlock.of(content);
        if (blocks.isEmpty()) {
            return List.of(content);
        }
        if (NOT_A_COMMENT.matcher(PemBlock.outside(content)).find()
                || !blocks.stream().allMatch(PemBlock::isPlainBase64)) {
            throw new CRLException("it has an incomplete PEM block, or data outside its PEM blocks");
        }
        List<byte[]> lists = blocks.stream()
                .filter(block -> !block.label().endsWith("CERTIFICATE"))
                .map(PemBlock::content)
                .toList();
        if (lists.isEmpty()) {
            throw new CRLException("it has only certificates");
        }
        return lists;
    }
}

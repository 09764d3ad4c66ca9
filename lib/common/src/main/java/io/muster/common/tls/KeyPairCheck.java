package io.muster.common.tls;

import io.muster.common.os.Reason;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Optional;

/// The check before the first handshake that a key belongs to its certificate. While the files are replaced
/// one after the other, it briefly does not.
final class KeyPairCheck {
    private static final byte[] SAMPLE = "sample".getBytes(StandardCharsets.US_ASCII);

    private KeyPairCheck() {}

    /// @throws UnusableTls when the key does not belong to the certificate
    static void require(X509Certificate certificate, Path certificateFile, PrivateKey key, Path keyFile)
            throws UnusableTls {
        if (!belongs(certificate.getPublicKey(), key)) {
            throw new UnusableTls(
                    "the key in " + keyFile + " does not belong to " + named(certificate, certificateFile));
        }
    }

    /// A warning when the certificate has expired or is not yet valid.
    static Optional<String> validityWarning(X509Certificate certificate, Path file) {
        try {
            certificate.checkValidity();
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(named(certificate, file) + " has expired or is not yet valid: " + Reason.of(e));
        }
    }

    private static String named(X509Certificate certificate, Path file) {
        return "the certificate of " + certificate.getSubjectX500Principal() + " in " + file;
    }

    static boolean belongs(PublicKey publicKey, PrivateKey key) {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(SAMPLE);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}

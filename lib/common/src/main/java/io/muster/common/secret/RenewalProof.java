package io.muster.common.secret;

import io.muster.common.tls.Pem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;

/// Proves that the owner of a certificate has chosen the key for its renewal, which a proxy cannot vouch for.
/// A replay gains nothing, because it certifies the same key again.
public final class RenewalProof {
    private static final String ALGORITHM = "SHA256withECDSA";
    private static final String CONTEXT = "muster-cert-renewal-v1";

    private RenewalProof() {}

    /// Returns the proof in URL-safe base64.
    public static String sign(X509Certificate current, PrivateKey currentKey, PublicKey next)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(currentKey);
        update(signature, current, next);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
    }

    public static boolean isValid(String proof, X509Certificate current, PublicKey next) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initVerify(current.getPublicKey());
            update(signature, current, next);
            return signature.verify(Base64.getUrlDecoder().decode(proof));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    private static void update(Signature signature, X509Certificate current, PublicKey next)
            throws GeneralSecurityException {
        signature.update(CONTEXT.getBytes(StandardCharsets.US_ASCII));
        signature.update(Pem.der(current));
        signature.update(next.getEncoded());
    }
}

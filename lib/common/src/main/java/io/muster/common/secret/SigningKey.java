package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;

/// An Ed25519 key pair. Keys and signatures are written in URL-safe base64.
///
/// @param text the public key, a space and the private key
public record SigningKey(String text) {
    private static final String ALGORITHM = "Ed25519";
    private static final int SEED_BYTES = 32;

    public static SigningKey generate(SecureRandom random) {
        return of(pair(random));
    }

    /// The same key for every holder of the secret.
    static SigningKey derive(ClusterSecret secret, String info) {
        byte[] seed = KeyDerivation.expand(secret, info, SEED_BYTES);
        // The JDK computes a public key only in its generator. RFC 8032 fixes it for a given private key.
        KeyPair pair = pair(new FixedBytes(seed));
        if (!(pair.getPrivate() instanceof EdECPrivateKey key
                && Arrays.equals(seed, key.getBytes().orElse(null)))) {
            throw new IllegalStateException("this runtime cannot derive " + ALGORITHM + " keys");
        }
        return of(pair);
    }

    private static KeyPair pair(SecureRandom random) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
            generator.initialize(NamedParameterSpec.ED25519, random);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime has no " + ALGORITHM, e);
        }
    }

    private static SigningKey of(KeyPair pair) {
        return new SigningKey(encode(pair.getPublic().getEncoded()) + " "
                + encode(pair.getPrivate().getEncoded()));
    }

    /// Empty for an empty text.
    public String publicKey() {
        return text.substring(0, Math.max(0, text.indexOf(' ')));
    }

    public String signatureOf(String message) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new PKCS8EncodedKeySpec(decode(text.substring(text.indexOf(' ') + 1)))));
            signature.update(message.getBytes(StandardCharsets.UTF_8));
            return encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with the key " + publicKey(), e);
        }
    }

    /// False also for a malformed key or signature.
    public static boolean verifies(String publicKey, String message, String claimed) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initVerify(
                    KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(decode(publicKey))));
            signature.update(message.getBytes(StandardCharsets.UTF_8));
            return signature.verify(decode(claimed));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return publicKey();
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] decode(String text) {
        return Base64.getUrlDecoder().decode(text);
    }

    private static final class FixedBytes extends SecureRandom {
        private static final long serialVersionUID = 1L;

        private final byte[] fixed;

        FixedBytes(byte[] fixed) {
            this.fixed = fixed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(fixed, 0, bytes, 0, Math.min(fixed.length, bytes.length));
        }
    }
}

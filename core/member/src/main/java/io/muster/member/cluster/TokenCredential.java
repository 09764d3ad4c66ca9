package io.muster.member.cluster;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;

/// The key pair with which a cluster signs each [PublishedCluster]. The private key never leaves the cluster, so
/// neither plain HTTP nor an etcd that stores every value as it is can reveal it.
///
/// @param text the public and the private key, as the log keeps them
public record TokenCredential(String text) {
    private static final String ALGORITHM = "Ed25519";
    private static final String SIGNATURE = "signature=";

    /// A new credential.
    public static TokenCredential generate(SecureRandom random) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
            generator.initialize(NamedParameterSpec.ED25519, random);
            KeyPair pair = generator.generateKeyPair();
            return new TokenCredential(encode(pair.getPublic().getEncoded()) + " "
                    + encode(pair.getPrivate().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime has no " + ALGORITHM, e);
        }
    }

    /// The public key; empty for an empty credential.
    public String key() {
        return text.substring(0, Math.max(0, text.indexOf(' ')));
    }

    /// The text of a publication, with its signature.
    public String sign(PublishedCluster cluster) {
        return sign(cluster.lines());
    }

    /// These lines, with their signature.
    public String sign(SignedLines lines) {
        String signed = lines.text();
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new PKCS8EncodedKeySpec(decode(text.substring(text.indexOf(' ') + 1)))));
            signature.update(signed.getBytes(StandardCharsets.UTF_8));
            return signed + SIGNATURE + encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with the cluster's credential", e);
        }
    }

    /// Whether the credential with this public key has signed the whole text.
    public static boolean isSigned(String published, String key) {
        int last = published.lastIndexOf('\n') + 1;
        if (!published.startsWith(SIGNATURE, last)) {
            return false;
        }
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initVerify(KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(decode(key))));
            signature.update(published.substring(0, last).getBytes(StandardCharsets.UTF_8));
            return signature.verify(decode(published.substring(last + SIGNATURE.length())));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return key();
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] decode(String text) {
        return Base64.getUrlDecoder().decode(text);
    }
}

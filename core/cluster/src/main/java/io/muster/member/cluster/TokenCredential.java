package io.muster.member.cluster;

import io.muster.common.secret.SigningKey;
import java.security.SecureRandom;

/// The key pair with which a cluster signs each [PublishedCluster]. The private key never leaves the cluster, so
/// neither plain HTTP nor an etcd that stores every value as it is can reveal it.
///
/// @param text the public and the private key, as the log keeps them
public record TokenCredential(String text) {
    private static final String SIGNATURE = "signature=";

    /// A new credential.
    public static TokenCredential generate(SecureRandom random) {
        return new TokenCredential(SigningKey.generate(random).text());
    }

    /// The public key; empty for an empty credential.
    public String key() {
        return new SigningKey(text).publicKey();
    }

    /// The text of a publication, with its signature.
    public String sign(PublishedCluster cluster) {
        return sign(cluster.lines());
    }

    /// These lines, with their signature.
    public String sign(SignedLines lines) {
        return lines.text() + SIGNATURE + new SigningKey(text).signatureOf(lines.text());
    }

    /// Whether the credential with this public key has signed the whole text.
    public static boolean isSigned(String published, String key) {
        int last = published.lastIndexOf('\n') + 1;
        return published.startsWith(SIGNATURE, last)
                && SigningKey.verifies(
                        key, published.substring(0, last), published.substring(last + SIGNATURE.length()));
    }

    @Override
    public String toString() {
        return key();
    }
}

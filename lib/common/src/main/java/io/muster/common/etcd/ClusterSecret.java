package io.muster.common.etcd;

import io.muster.common.tls.Digests;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A cluster secret: `MUSTER1-`, then 32 random bytes and the first 4 bytes of their SHA-256, in base32 (RFC 4648)
/// without padding. Only [#reveal] returns the text, so a secret does not reach a message by accident.
public final class ClusterSecret {
    public static final String PREFIX = "MUSTER1-";
    public static final String REDACTED = PREFIX + "***";

    private static final int KEY_BYTES = 32;
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int CHECKSUM_BYTES = 4;
    private static final int DIGITS = 58;
    private static final int SPARE_BITS = 5 * DIGITS - 8 * (KEY_BYTES + CHECKSUM_BYTES);
    private static final String REMEDY = "; copy it again, or create one for a new cluster with etcdctl secret new";

    // A mistyped secret is as good as the right one. The minimum length spares names such as muster1-node.
    private static final Pattern LOOKALIKE =
            Pattern.compile("(?i:MUSTER1-[A-Z0-9]{16,})|(?<![A-Za-z0-9+/])[A-Z2-7]{56,60}(?![A-Za-z0-9+/])");

    private final byte[] key;

    private ClusterSecret(byte[] key) {
        this.key = key;
    }

    public static ClusterSecret generate(SecureRandom random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new ClusterSecret(key);
    }

    /// Reads a secret, in upper or lower case.
    ///
    /// @throws IllegalArgumentException with the cause and the remedy, but without the text
    public static ClusterSecret parse(String text) {
        String upper = text.strip().toUpperCase(Locale.ROOT);
        if (!upper.startsWith(PREFIX)) {
            throw new IllegalArgumentException("the cluster secret does not start with " + PREFIX + REMEDY);
        }
        if (upper.length() != PREFIX.length() + DIGITS) {
            throw new IllegalArgumentException("the cluster secret has " + upper.length() + " characters instead of "
                    + (PREFIX.length() + DIGITS) + REMEDY);
        }
        // The leading 1 keeps leading zero bytes in the number's encoding.
        BigInteger bits = BigInteger.ONE;
        for (int i = PREFIX.length(); i < upper.length(); i++) {
            int digit = ALPHABET.indexOf(upper.charAt(i));
            if (digit < 0) {
                throw new IllegalArgumentException(
                        "the cluster secret is mistyped: character " + (i + 1) + " is not one of A-Z and 2-7" + REMEDY);
            }
            bits = bits.shiftLeft(5).add(BigInteger.valueOf(digit));
        }
        var secret =
                new ClusterSecret(Arrays.copyOfRange(bits.shiftRight(SPARE_BITS).toByteArray(), 1, 1 + KEY_BYTES));
        if (!secret.reveal().equals(upper)) {
            throw new IllegalArgumentException("the cluster secret is mistyped: its checksum does not match" + REMEDY);
        }
        return secret;
    }

    /// Replaces everything that looks like a secret.
    public static String redact(String text) {
        return LOOKALIKE.matcher(text).replaceAll(REDACTED);
    }

    /// The text that [#parse] reads.
    public String reveal() {
        byte[] bytes = ByteBuffer.allocate(KEY_BYTES + CHECKSUM_BYTES)
                .put(key)
                .put(Digests.sha256().digest(key), 0, CHECKSUM_BYTES)
                .array();
        BigInteger bits = new BigInteger(1, bytes).shiftLeft(SPARE_BITS);
        StringBuilder text = new StringBuilder(PREFIX);
        for (int digit = DIGITS - 1; digit >= 0; digit--) {
            text.append(ALPHABET.charAt(bits.shiftRight(5 * digit).intValue() & 31));
        }
        return text.toString();
    }

    /// The random bytes, from which the CAs are derived.
    public byte[] key() {
        return key.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterSecret secret && MessageDigest.isEqual(key, secret.key);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Digests.sha256().digest(key));
    }

    @Override
    public String toString() {
        return REDACTED;
    }
}

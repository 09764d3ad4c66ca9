package io.muster.common.tls;

import java.time.Duration;
import java.time.Instant;

/// When one certificate of a chain expires. [#isDue] is the only rule for warnings of an expiry.
///
/// @param expiresAt in seconds since 1970
/// @param lifetimeSeconds the longest lifetime among it and the certificates that depend on it. A CA cuts those off,
///     so its own lifetime does not tell how much notice their owners need.
public record CertificateExpiry(String subject, Position position, long expiresAt, long lifetimeSeconds) {
    private static final Duration NOTICE_MAX = Duration.ofDays(30);

    /// Where a certificate is in its chain.
    public enum Position {
        LEAF,
        /// A CA that comes with the leaf.
        INTERMEDIATE,
        /// A CA from the file of trusted CAs.
        TRUSTED
    }

    /// A certificate of which only the end is known. It gets the longest notice.
    public static CertificateExpiry at(long expiresAt) {
        return new CertificateExpiry("", Position.LEAF, expiresAt, Long.MAX_VALUE);
    }

    public Instant end() {
        return Instant.ofEpochSecond(expiresAt);
    }

    /// Whether at most a quarter of the lifetime and at most 30 days are left, or it has expired.
    public boolean isDue(Instant now) {
        Duration left = Duration.between(now, end());
        return left.compareTo(Duration.ofSeconds(lifetimeSeconds).dividedBy(4)) <= 0 && left.compareTo(NOTICE_MAX) <= 0;
    }
}

package io.muster.common.tls;

import java.time.Duration;

/// The dates of the certificates that a holder of the cluster secret issues for itself. Because they are fixed, a
/// server's certificate shows its clock to within [#RENEWAL].
public final class SelfIssued {
    public static final Duration LIFETIME = Duration.ofDays(30);
    public static final Duration RENEWAL = Duration.ofDays(10);

    /// How far a clock may be ahead of another. It admits nobody: the key is new, and only the end limits a thief.
    public static final Duration BACKDATING = Duration.ofDays(7);

    private SelfIssued() {}
}

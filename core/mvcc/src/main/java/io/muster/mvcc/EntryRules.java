package io.muster.mvcc;

import io.muster.common.cluster.Feature;

/// The replicated state outside the v3 store that decides how a log entry is applied. It is the state after that
/// entry, so it is the same on every member and at every replay.
///
/// @param v2Auth whether v2 auth is enabled. Without v3 auth, only root is then served.
public record EntryRules(int clusterVersion, boolean v2Auth) {
    /// The rules of the first cluster version with v3, without v2 auth.
    public static final EntryRules FIRST = new EntryRules(Feature.V3_API.version(), false);

    /// Whether an alarm without a type is ignored, and a stored one is dropped.
    boolean dropsUntypedAlarms() {
        return Feature.V3_WRITE_RULES.isIn(clusterVersion);
    }

    /// Whether a large response is left incomplete, instead of failing its command.
    boolean omitsLargeResponses() {
        return Feature.V3_WRITE_RULES.isIn(clusterVersion);
    }

    /// Whether the CORRUPT alarm rejects the expiry of a lease.
    boolean corruptionStopsExpiry() {
        return Feature.V3_WRITE_RULES.isIn(clusterVersion);
    }
}

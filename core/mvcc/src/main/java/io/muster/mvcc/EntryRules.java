package io.muster.mvcc;

import io.muster.common.cluster.Feature;
import io.muster.grpc.log.V3Command;
import io.muster.mvcc.auth.EtcdVersionField;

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

    /// Whether a permission with an empty start key grants its range to this command. In etcd, it grants nothing.
    boolean grantsFromEmptyStartKey(V3Command command) {
        return !Feature.EMPTY_START_KEY.isIn(clusterVersion) && !EtcdVersionField.hasLongForm(command);
    }

    /// Whether the CORRUPT alarm rejects the expiry of a lease.
    boolean corruptionStopsExpiry() {
        return Feature.V3_WRITE_RULES.isIn(clusterVersion);
    }
}

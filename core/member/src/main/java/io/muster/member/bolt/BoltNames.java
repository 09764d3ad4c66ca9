package io.muster.member.bolt;

/// The buckets of etcd's bbolt file, and the fixed keys in them.
public final class BoltNames {
    public static final String ALARM = "alarm";
    public static final String AUTH = "auth";
    public static final String ROLES = "authRoles";
    public static final String USERS = "authUsers";
    public static final String CLUSTER = "cluster";
    public static final String KEY = "key";
    public static final String LEASE = "lease";
    public static final String MEMBERS = "members";
    public static final String MEMBERS_REMOVED = "members_removed";
    public static final String META = "meta";

    /// Muster's own bucket: a `SnapshotFile` with the v2 state, in pieces under their 8-byte numbers.
    public static final String V2 = "muster";

    /// Only in the snapshots of a continuous backup: what applying the log after them needs.
    public static final String REPLAY = "muster_replay";

    /// The first key of [#REPLAY].
    public static final String LABEL = "LABEL";

    /// The size of each piece but the last. With its key and headers, it fills 16 pages.
    public static final int V2_PIECE_BYTES = (64 << 10) - 64;

    public static final String AUTH_ENABLED = "authEnabled";
    public static final String AUTH_REVISION = "authRevision";
    public static final String CLUSTER_VERSION = "clusterVersion";
    public static final String CONSISTENT_INDEX = "consistent_index";
    public static final String FINISHED_COMPACTION = "finishedCompactRev";
    public static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    private BoltNames() {}
}

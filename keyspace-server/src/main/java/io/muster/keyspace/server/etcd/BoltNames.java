package io.muster.keyspace.server.etcd;

/// The buckets of etcd's bbolt file, and the fixed keys in them.
final class BoltNames {
    static final String ALARM = "alarm";
    static final String AUTH = "auth";
    static final String ROLES = "authRoles";
    static final String USERS = "authUsers";
    static final String CLUSTER = "cluster";
    static final String KEY = "key";
    static final String LEASE = "lease";
    static final String MEMBERS = "members";
    static final String MEMBERS_REMOVED = "members_removed";
    static final String META = "meta";

    static final String AUTH_ENABLED = "authEnabled";
    static final String AUTH_REVISION = "authRevision";
    static final String CONSISTENT_INDEX = "consistent_index";
    static final String FINISHED_COMPACTION = "finishedCompactRev";
    static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    private BoltNames() {}
}

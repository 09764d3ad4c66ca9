package io.muster.common.cluster;

/// A log entry, frame, stored format or rule that members may use only from a certain cluster version on.
///
/// The version of a released feature never changes: stored logs and older members depend on it.
public enum Feature {
    HISTORY_ID(2, "history IDs"),
    PACED_SNAPSHOTS(2, "snapshots paced by size"),
    /// The log and the snapshots hold the cluster's record, with its version.
    CLUSTER_RECORD(2),
    /// A restore or a forced start skips the indexes that may have been used.
    INDEX_BUMP(2),
    /// A snapshot file for clients names its origin.
    SNAPSHOT_ORIGIN(2),

    V3_API(3, "the v3 API"),
    LEARNERS(3, "learners"),

    MODE(4, "[the mode](mode.md) in the log"),
    REPAIR(4, "repair of damaged members"),
    FILE_TRANSFER(4, "joins that copy files"),
    REVOCATION(4, "[revocation of certificates](certificates.md#revoke-a-name)"),
    CHECKED_REMOVAL(4, "membership checks that the log repeats"),
    /// Includes the commands that admit a member, let one leave, and set the token credential.
    MEMBER_PLAN(4, "the [target size](../machines/lifecycle.md#target-size)"),
    V3_WRITE_RULES(4, "[alarm rules and responses of any size for writes](../reference/formats.md#log-entries)"),

    MEMORY_QUORUM(5, "[writes while a minority is short of memory](../reference/limits.md#memory)"),
    REPAIR_VOTES(5, "[votes of a member under repair](../runbooks/damaged-file.md)"),
    PROVISIONAL_VOTER(5, "[confirmation of an added member](../runbooks/confirm-new-member.md)"),
    RETIREMENT(5, "the [termination hook](../machines/lifecycle.md#retire-a-machine)"),
    /// Members of earlier releases would serve beside a successor.
    AUTOMATIC_RESTORE(5, "a restore without a command"),
    APPEND_ONLY_BACKUP(5, "[backups into write-once buckets](continuous-backup.md#write-once-buckets)"),
    /// The log denies a write that only a permission with an empty start key covers.
    EMPTY_START_KEY(5),
    CLIENT_RECORD(5, "request limits, the list of issued certificates, and reserved keys"),

    // These concern only one link, so they follow the version that its peer announces, not the cluster's.
    ANNOUNCED_PAUSES(4),
    APPLY_DELAY_REPORTS(4),
    BACKUP_PROOFS(5),
    CLIENT_REPORTS(5),
    FIRST_START(5),
    KEEPALIVE_RELAY(4),
    /// Release 0.4.0 accepts the request, and sends an empty response.
    LEASE_TTL_CALLS(5),
    LINK_PINGS(4),
    /// Earlier releases lack the `MessageInbox`, so a slow disk would fsync each request.
    PIPELINED_APPENDS(4),
    RETURN_PATH(4),
    ROLL_CALL(4),
    SEEN_VERSIONS(5),
    SINGLE_CONNECTION(5),
    URGENT_HEARTBEATS(4);

    private final int version;
    private final String summary;

    Feature(int version) {
        this(version, "");
    }

    Feature(int version, String summary) {
        this.version = version;
        this.summary = summary;
    }

    /// The first cluster version that has this feature.
    public int version() {
        return version;
    }

    /// Whether a cluster at this version, or a member that supports it, has this feature.
    public boolean isIn(int clusterVersion) {
        return clusterVersion >= version;
    }

    /// The Markdown for the table in `docs/operate/upgrade.md`; empty for a detail that the table omits.
    public String summary() {
        return summary;
    }
}

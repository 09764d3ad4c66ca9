package io.muster.keyspace.condition;

import java.time.Duration;

/// The jobs that report to a [ConditionList].
public enum BackgroundJob {
    SNAPSHOT("snapshot", "saving snapshots", 5),
    DATA_FILES("data-files", "saving the data directory's small files", 5),
    DISK_WATCH("disk-watch", "the watch over disk space", 5),
    FILE_SCAN("file-scan", "the check of the files", 0),
    BACKUP("backup-job", "the continuous backup", 0),

    PUBLICATION("publication", "publishing the member's name and client URLs", 30),
    CLUSTER_VERSION("cluster-version", "raising the cluster version", 30),
    // A newcomer may need minutes to catch up.
    MEMBERSHIP("membership", "the change of the voters", 600),
    KEY_EXPIRY("key-expiry", "the expiry of v2 keys", 20),

    V3_SERVICES("v3-services", "the start or a timer of the v3 services", 5),
    LEASE_EXPIRY("lease-expiry", "the expiry of leases", 10),
    COMPACTION("compaction", "automatic compaction", 15),
    AUTH_TOKEN("auth-token", "issuing v3 tokens", 0),

    TLS_RELOAD("tls-reload", "reloading the TLS files", 0),
    SECRET_UPKEEP("secret-upkeep", "applying revocations and changes of the secret", 2),
    LOCAL_CERTIFICATE("local-certificate", "writing the certificate for local programs", 2),
    ROTATION("secret-follow", "following a rotation of the secret", 10),
    REVOCATIONS("revocations", "fetching the revocations", 10),

    KUBERNETES("kubernetes", "following the StatefulSet", 10),
    POD_STOP("pod-stop", "the stop of the pod", 30),
    POD_SECRETS("pod-secrets", "writing Kubernetes Secrets", 10),
    PROXY_ENDPOINTS("proxy-endpoints", "refreshing the proxy's endpoints", 10),
    JOIN("join", "the wait for a place in the cluster", 0),
    TOKEN("discovery-token", "publishing at the discovery token", 0),
    HEARTBEAT("heartbeat", "renewing the cluster's heartbeat", 0),
    PEER_URL("peer-url-update", "the update of the member's peer URLs", 10);

    private final String check;
    private final String title;
    private final Duration grace;

    BackgroundJob(String check, String title, int graceSeconds) {
        this.check = check;
        this.title = title;
        this.grace = Duration.ofSeconds(graceSeconds);
    }

    /// The stable name in `etcdctl doctor` and in the metrics.
    public String check() {
        return check;
    }

    /// What the job does, as the subject of a sentence.
    public String title() {
        return title;
    }

    /// How long the job must fail without a success before that is a condition.
    Duration grace() {
        return grace;
    }
}

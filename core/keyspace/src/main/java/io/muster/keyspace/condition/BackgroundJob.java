package io.muster.keyspace.condition;

import java.time.Duration;

/// The jobs that report to a [ConditionList].
public enum BackgroundJob {
    TOKEN("discovery-token", "publishing at the discovery token", 0),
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

    String title() {
        return title;
    }

    /// How long the job must fail without a success before that is a condition.
    Duration grace() {
        return grace;
    }
}

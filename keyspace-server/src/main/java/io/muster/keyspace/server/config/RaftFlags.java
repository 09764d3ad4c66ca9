package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.common.etcd.Flag;
import io.muster.common.flags.Durations;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.member.health.CheckSettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.replica.ReconfigCheck;
import java.time.Duration;
import java.util.function.Consumer;

/// The reader of the flags for the timing and sizes of the Raft group.
///
/// @param faults called with contradictory values, in etcd's words, which users search for
record RaftFlags(FlagValues values, Consumer<String> faults) {
    private static final Duration ELECTION_MAX = Duration.ofSeconds(50);
    // Events are held in memory and are part of every snapshot.
    private static final int WATCH_HISTORY_MAX = 1_000_000;
    // The Raft engine allocates a slot for each entry at its start.
    private static final int SNAPSHOT_COUNT_MAX = 1_000_000;

    RaftSettings read() {
        Duration heartbeat = millis("heartbeat-interval");
        Duration election = election(heartbeat, millis("election-timeout"));
        if (heartbeat.isZero() || election.compareTo(least(heartbeat)) < 0) {
            // With these flags, the server will not start.
            heartbeat = RaftSettings.DEFAULT.heartbeat();
            election = RaftSettings.DEFAULT.election();
        }
        return new RaftSettings(
                heartbeat,
                election,
                snapshotCount(),
                watchHistory(),
                reconfigCheck(),
                maxClusterVersion(),
                new CheckSettings(scanPause(), checksAtStart()));
    }

    private ReconfigCheck reconfigCheck() {
        if (!values.isGiven("strict-reconfig-check")) {
            return ReconfigCheck.DEFAULT;
        }
        return values.isOn("strict-reconfig-check") ? ReconfigCheck.ALL : ReconfigCheck.NONE;
    }

    // In etcd, zero and negative values turn the check off. Here they select the default.
    private Duration scanPause() {
        String name = values.isGiven("corrupt-check-time") ? "corrupt-check-time" : "experimental-corrupt-check-time";
        String text = values.text(name);
        if (text.isEmpty() || text.startsWith("-") || text.matches("\\+?0")) {
            return CheckSettings.DEFAULT.scanPause();
        }
        Duration max = Flag.Kind.Timespan.MAX;
        Duration pause = Durations.parse(text.replace("+", ""), max).orElse(max);
        return pause.isZero() ? CheckSettings.DEFAULT.scanPause() : pause;
    }

    private boolean checksAtStart() {
        return values.isOn("experimental-initial-corrupt-check")
                || Flag.Kind.FeatureGates.isOn(values.text("feature-gates"), Flag.Kind.FeatureGates.INITIAL_CHECK);
    }

    // A higher limit holds nothing back, and must not prevent a rollback to this release.
    private int maxClusterVersion() {
        int limit = values.count("max-cluster-version");
        return limit > 0 ? Math.min(limit, ClusterRecord.LATEST_VERSION) : ClusterRecord.LATEST_VERSION;
    }

    private Duration election(Duration heartbeat, Duration election) {
        if (heartbeat.isZero()) {
            faults.accept("--heartbeat-interval must be >0 (set to 0ms)");
        }
        if (election.isZero()) {
            faults.accept("--election-timeout must be >0 (set to 0ms)");
        }
        Duration least = least(heartbeat);
        if (least.compareTo(election) > 0 && values.dialect() == Dialect.V0_4 && !election.isZero()) {
            // The defaults of etcd 0.4, 50 and 200, have a smaller ratio.
            return least;
        }
        if (least.compareTo(election) > 0) {
            faults.accept(
                    ConfigReader.verifying("--election-timeout[" + election.toMillis() + "ms] should be at least as "
                            + RaftSettings.HEARTBEATS_PER_ELECTION_MIN + " times as --heartbeat-interval["
                            + heartbeat.toMillis() + "ms]"));
        }
        if (election.compareTo(ELECTION_MAX) > 0) {
            faults.accept(ConfigReader.verifying("--election-timeout[" + election.toMillis()
                    + "ms] is too long, and should be set less than " + ELECTION_MAX.toMillis() + "ms"));
        }
        return election;
    }

    private static Duration least(Duration heartbeat) {
        return Duration.ofMillis(heartbeat.toMillis() * RaftSettings.HEARTBEATS_PER_ELECTION_MIN);
    }

    private Duration millis(String name) {
        String old = "peer-" + name;
        boolean isOld = values.dialect() == Dialect.V0_4 && values.isGiven(old);
        return Duration.ofMillis(values.count(isOld ? old : name));
    }

    private int snapshotCount() {
        int entries = values.countUpTo("snapshot-count", SNAPSHOT_COUNT_MAX);
        return entries > 0 ? entries : RaftSettings.DEFAULT.snapshotCount();
    }

    private int watchHistory() {
        int events = values.countOrPreset("watch-history");
        if (events > WATCH_HISTORY_MAX) {
            faults.accept(
                    "--watch-history=" + events + " is more than a member keeps; use at most " + WATCH_HISTORY_MAX);
        }
        return events;
    }
}

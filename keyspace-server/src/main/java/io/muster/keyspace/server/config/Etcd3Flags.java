package io.muster.keyspace.server.config;

import io.muster.keyspace.server.config.Flag.Kind;
import io.muster.keyspace.server.config.Flag.Use;
import java.util.List;
import java.util.stream.Stream;

/// The flags of etcd 3.0 to 3.6 for features that Muster lacks or implements differently. Those for corruption checks
/// apply to Muster's own checks. Others that only tune are accepted with a warning. Those that affect access or the
/// location of data are refused, unless they have their default value.
final class Etcd3Flags {
    private static final Kind TEXT = new Kind.Text();
    private static final Kind SWITCH = new Kind.Switch();
    private static final Kind COUNT = new Kind.Count();
    private static final Kind INTERVAL = new Kind.Interval();
    private static final Kind INTEGER = new Kind.Matching("[+-]?[0-9]{1,19}", "use a whole number");

    private static final String BACKEND = "tunes etcd's bbolt storage; Muster uses RocksDB";
    private static final String LEASES = "Muster always stores lease checkpoints";
    private static final String CHECKS = "tunes etcd's checks after v3 compactions; Muster always checks its data";
    private static final String TRACING = "configures etcd's OpenTelemetry tracing";
    private static final String SLOW = "threshold of etcd's warnings about slow v3 requests";
    private static final String RAFT = "tunes etcd's Raft implementation";
    private static final String ROTATION = "log files are not rotated; use logrotate with copytruncate";

    private Etcd3Flags() {}

    static List<Flag> all() {
        return Stream.of(V3Flags.all(), checks(), refused(), tuning(), graduated(), experimental())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Flag> checks() {
        return List.of(
                new Flag(
                        "corrupt-check-time",
                        INTERVAL,
                        "",
                        Use.OBEYED,
                        "pause between scans of the keys in memory (default 30s)"),
                new Flag("experimental-corrupt-check-time", INTERVAL, "", Use.OBEYED, "same as --corrupt-check-time"),
                new Flag(
                        "experimental-initial-corrupt-check",
                        SWITCH,
                        "",
                        Use.OBEYED,
                        "compare data with the other members before serving"));
    }

    private static List<Flag> refused() {
        return List.of(new Flag(
                "experimental-enable-v2v3",
                TEXT,
                "",
                Use.REFUSED,
                "etcd stores these v2 keys in its v3 database, which Muster does not serve; copy them with"
                        + " etcdctl export and import, and remove this setting"));
    }

    private static List<Flag> tuning() {
        return List.of(
                ignored("backend-batch-interval", INTERVAL, BACKEND),
                ignored("backend-batch-limit", INTEGER, BACKEND),
                ignored("unsafe-no-fsync", SWITCH, "Muster always calls fsync"),
                ignored("socket-reuse-port", SWITCH, "Muster never shares a port"),
                ignored("socket-reuse-address", SWITCH, "Muster always sets SO_REUSEADDR"),
                ignored("pre-vote", SWITCH, "Muster always uses pre-vote"),
                ignored("initial-election-tick-advance", SWITCH, RAFT),
                ignored("raft-read-timeout", INTERVAL, RAFT),
                ignored("raft-write-timeout", INTERVAL, RAFT),
                ignored("next-cluster-version-compatible", SWITCH, "prepares a downgrade of etcd"),
                ignored("enable-log-rotation", SWITCH, ROTATION),
                ignored("log-rotation-config-json", TEXT, ROTATION),
                ignored("test.coverprofile", TEXT, "for etcd's own tests"),
                ignored("test.outputdir", TEXT, "for etcd's own tests"),
                ignored(
                        "feature-gates",
                        new Kind.FeatureGates(),
                        "etcd 3.6's feature gates, as Name=true,...; InitialCorruptCheck applies, the others are accepted"));
    }

    // Each of these also exists with the prefix `experimental-`.
    private static List<Flag> graduated() {
        return Stream.of(
                        ignored("backend-bbolt-freelist-type", TEXT, BACKEND),
                        ignored("bootstrap-defrag-threshold-megabytes", COUNT, BACKEND),
                        ignored("compaction-batch-limit", INTEGER, BACKEND),
                        ignored("compaction-sleep-interval", INTERVAL, BACKEND),
                        ignored("memory-mlock", SWITCH, BACKEND),
                        ignored("compact-hash-check-time", INTERVAL, CHECKS),
                        ignored("warning-apply-duration", INTERVAL, SLOW),
                        ignored("warning-unary-request-duration", INTERVAL, SLOW),
                        ignored("downgrade-check-time", INTERVAL, "tunes etcd's downgrades"),
                        ignored("snapshot-catchup-entries", COUNT, RAFT),
                        ignored("enable-distributed-tracing", SWITCH, TRACING),
                        ignored("distributed-tracing-address", TEXT, TRACING),
                        ignored("distributed-tracing-service-name", TEXT, TRACING),
                        ignored("distributed-tracing-instance-id", TEXT, TRACING),
                        ignored("distributed-tracing-sampling-rate", INTEGER, TRACING))
                .flatMap(flag -> Stream.of(flag, ignored("experimental-" + flag.name(), flag.kind(), flag.about())))
                .toList();
    }

    private static List<Flag> experimental() {
        return List.of(
                ignored("experimental-max-learners", INTEGER, "use --max-learners"),
                ignored("experimental-compact-hash-check-enabled", SWITCH, CHECKS),
                ignored("experimental-enable-lease-checkpoint", SWITCH, LEASES),
                ignored("experimental-enable-lease-checkpoint-persist", SWITCH, LEASES),
                ignored("experimental-stop-grpc-service-on-defrag", SWITCH, "defragmentation never blocks"),
                ignored("experimental-txn-mode-write-with-shared-buffer", SWITCH, BACKEND));
    }

    private static Flag ignored(String name, Kind kind, String about) {
        return new Flag(name, kind, "", Use.WITHOUT_EFFECT, about);
    }
}

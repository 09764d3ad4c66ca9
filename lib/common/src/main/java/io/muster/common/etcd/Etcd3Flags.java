package io.muster.common.etcd;

import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.Flag.Use;
import java.util.List;
import java.util.stream.Stream;

/// The flags that etcd 3.0 to 3.6 added for TLS, and for features that Muster lacks or implements differently. Those
/// for corruption checks apply to Muster's own checks. Others that only tune are accepted with a warning. Those that
/// affect access or the location of data are refused, unless they have their default value.
public final class Etcd3Flags {
    private static final Kind TEXT = new Kind.Text();
    private static final Kind SWITCH = new Kind.Switch();
    private static final Kind COUNT = new Kind.Count();
    private static final Kind INTERVAL = new Kind.Interval();
    private static final Kind INTEGER = new Kind.Matching("[+-]?[0-9]{1,19}", "use a whole number");

    private static final String SKIP_SAN = "peer-skip-client-san-verification";
    private static final String BACKEND = "tunes etcd's bbolt storage; Muster uses RocksDB";
    private static final String LEASES = "Muster always stores lease checkpoints";
    private static final String CHECKS = "tunes etcd's checks after v3 compactions; Muster always checks its data";
    private static final String TRACING = "configures etcd's OpenTelemetry tracing";
    private static final String SLOW = "threshold of etcd's warnings about slow v3 requests";
    private static final String RAFT = "tunes etcd's Raft implementation";
    private static final String ROTATION = "log files are not rotated; use logrotate with copytruncate";

    private Etcd3Flags() {}

    /// The TLS flags that etcd 3.3 to 3.6 added.
    public static List<Flag> tls() {
        return List.of(
                text("client-crl-file", "revocation list (CRL) for client certificates"),
                text("client-cert-allowed-cn", "comma-separated common names; a client certificate must have one"),
                text("client-cert-allowed-hostname", "comma-separated SANs; a client certificate must match one"),
                text("client-cert-file", "certificate that a proxy presents to members (default: --cert-file)"),
                text("client-key-file", "private key for --client-cert-file"),
                text("peer-crl-file", "revocation list (CRL) for peer certificates"),
                text("peer-cert-allowed-cn", "comma-separated common names; a peer certificate must have one"),
                text("peer-cert-allowed-hostname", "comma-separated SANs; a peer certificate must match one"),
                text("peer-client-cert-file", "certificate for outgoing peer connections (default: --peer-cert-file)"),
                text("peer-client-key-file", "private key for --peer-client-cert-file"),
                obeyed(SKIP_SAN, SWITCH, "false", "do not match a peer's address against its certificate"),
                obeyed("experimental-" + SKIP_SAN, SWITCH, "false", "same as --" + SKIP_SAN),
                text("cipher-suites", "comma-separated cipher suites for TLS 1.2, by their names in Go"),
                obeyed("tls-min-version", TEXT, "TLS1.2", "minimum TLS version: TLS1.2 or TLS1.3"),
                text("tls-max-version", "maximum TLS version: TLS1.2 or TLS1.3"),
                obeyed("self-signed-cert-validity", COUNT, "1", "validity of new self-signed certificates in years"));
    }

    /// All others, including those of the v3 API.
    public static List<Flag> all() {
        return Stream.of(V3ApiFlags.all(), checks(), refused(), tuning(), graduated(), experimental())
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

    private static Flag text(String name, String about) {
        return obeyed(name, TEXT, "", about);
    }

    private static Flag obeyed(String name, Kind kind, String preset, String about) {
        return new Flag(name, kind, preset, Use.OBEYED, about);
    }

    private static Flag ignored(String name, Kind kind, String about) {
        return new Flag(name, kind, "", Use.WITHOUT_EFFECT, about);
    }
}

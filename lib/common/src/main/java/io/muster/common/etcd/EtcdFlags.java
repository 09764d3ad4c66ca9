package io.muster.common.etcd;

import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.Flag.Use;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// All flags of the server, in the order of `--help`. They are those of etcd 2.3 to 3.7, including the ones kept
/// from 0.4, and Muster's own. Variables and the keys of a configuration file derive from this table.
public final class EtcdFlags {
    private static final Kind TEXT = new Kind.Text();
    private static final Kind SWITCH = new Kind.Switch();
    private static final Kind COUNT = new Kind.Count();
    private static final Kind URLS = new Kind.Urls();
    private static final Kind TIMESPAN = new Kind.Timespan();
    private static final Kind ADDRESS = new Kind.Address(false);

    private static final String PEERS_REMEDY = "name the founders with --initial-cluster, or use --compat=0.4";

    public static final List<Flag> ALL = Stream.of(
                    member(),
                    clustering(),
                    discovery(),
                    proxy(),
                    BackupFlags.ALL,
                    security(),
                    Etcd3Flags.tls(),
                    logging(),
                    others(),
                    bygone(),
                    Etcd3Flags.all())
            .flatMap(List::stream)
            .toList();

    /// The flags that no etcd has. They also apply together with a configuration file.
    public static final Set<String> MUSTER_ONLY = Set.of(
            BackupFlags.URL,
            BackupFlags.KEY_FILE,
            BackupFlags.MAX_LAG,
            BackupFlags.RETENTION,
            BackupFlags.RESTORE_AFTER,
            BackupFlags.START_EMPTY,
            "audit-log",
            "audit-log-max-bytes",
            "audit-log-reads",
            "check-config",
            "client-timeout",
            "client-cert-allowed-cn",
            "cluster-secret-file",
            "cluster-secret-hosts",
            "cluster-secret-transition",
            "cluster-size",
            "compat",
            "enable-v3",
            "fleet-lock",
            "join",
            "join-replace-after",
            "join-user",
            "join-cert",
            "join-key",
            "join-cacert",
            "local-tls-dir",
            "max-body-bytes",
            "max-cluster-version",
            "max-connections",
            "max-header-bytes",
            "max-pending-writes",
            "max-watches",
            "member-list-auth",
            "min-free-bytes",
            "no-ui",
            "watch-history");

    /// The flags without `--compat=0.4`, which has [V04Flags#TABLE].
    public static final FlagTable TABLE = FlagTable.of(ALL, Map.of(), Map.of());

    private EtcdFlags() {}

    private static List<Flag> member() {
        return List.of(
                obeyed("name", TEXT, "default", "name of this member"),
                obeyed("data-dir", TEXT, "", "data directory (default ${name}.etcd)"),
                obeyed("wal-dir", TEXT, "", "dedicated directory for the write-ahead log (WAL)"),
                obeyed("snapshot-count", COUNT, "10000", "committed entries that trigger a snapshot"),
                obeyed("heartbeat-interval", COUNT, "100", "heartbeat interval in milliseconds"),
                obeyed("election-timeout", COUNT, "1000", "election timeout in milliseconds"),
                obeyed("listen-peer-urls", URLS, "http://localhost:2380,http://localhost:7001", "peer listen URLs"),
                obeyed("listen-client-urls", URLS, "http://localhost:2379,http://localhost:4001", "client listen URLs"),
                obeyed(
                        "listen-client-http-urls",
                        URLS,
                        "",
                        "HTTP listen URLs; --listen-client-urls then serves only gRPC"),
                obeyed("listen-metrics-urls", URLS, "", "additional URLs for metrics and health checks (etcd 3.4)"),
                obeyed("max-snapshots", COUNT, "5", "snapshot files to retain, at least 2; 0 retains all"),
                obeyed("max-wals", COUNT, "5", "WAL files to retain, or more if still needed; 0 retains all"),
                obeyed(
                        "min-free-bytes",
                        COUNT,
                        "0",
                        "reject writes below this much free disk space; 0 reserves enough for the next files"),
                obeyed("cors", TEXT, "", "comma-separated origins allowed by CORS"),
                obeyed("host-whitelist", TEXT, "", "hostnames accepted in the Host header; * accepts any"),
                obeyed("watch-history", COUNT, "1000", "number of past events retained for watches"),
                obeyed(
                        "max-cluster-version",
                        COUNT,
                        "0",
                        "hold the cluster version to allow a rollback; 0 means latest"),
                obeyed(
                        "max-request-bytes",
                        COUNT,
                        "0",
                        "maximum request; 0 means 1.5 MiB for v3, and for v2 16 MiB or less on a small heap"),
                obeyed("max-header-bytes", COUNT, "1048576", "maximum size of request headers"),
                obeyed("max-body-bytes", COUNT, "0", "maximum total of all request bodies; 0 means 1/16 of the heap"),
                obeyed("max-connections", COUNT, "20000", "maximum client connections; others get 503 and are closed"),
                obeyed("max-watches", COUNT, "20000", "maximum open v2 watches; excess requests get 503"),
                obeyed("max-pending-writes", COUNT, "10000", "maximum pending v2 writes; excess requests get 503"),
                obeyed("client-timeout", COUNT, "30000", "timeout for slow clients in milliseconds"));
    }

    private static List<Flag> clustering() {
        return List.of(
                obeyed(
                        "initial-advertise-peer-urls",
                        URLS,
                        "http://localhost:2380,http://localhost:7001",
                        "peer URLs to advertise to the other members"),
                obeyed("initial-cluster", TEXT, "", "initial members as name=peer-url,... (default: this member only)"),
                obeyed("initial-cluster-state", new Kind.Choice(List.of("new", "existing")), "new", "new or existing"),
                obeyed("initial-cluster-token", TEXT, "etcd-cluster", "unique cluster token used at bootstrap"),
                obeyed("join", TEXT, "", "without data, join the cluster at these client URLs, or auto, or kubernetes"),
                obeyed(
                        "join-replace-after",
                        new Kind.Interval(),
                        "0s",
                        "with --join=auto, replace any member that has been unreachable for this long; 0 never does"),
                obeyed("join-user", new Kind.Secret(), "", "user that may add members, as name:password"),
                obeyed("join-cert", TEXT, "", "TLS client certificate for --join (default: --cert-file)"),
                obeyed("join-key", TEXT, "", "private key for --join-cert"),
                obeyed("join-cacert", TEXT, "", "CA bundle for --join (default: --trusted-ca-file)"),
                obeyed(
                        "advertise-client-urls",
                        URLS,
                        "http://localhost:2379,http://localhost:4001",
                        "client URLs to advertise"),
                obeyed("discovery", TEXT, "", "discovery URL, including the token, to bootstrap a new cluster"),
                obeyed(
                        "discovery-fallback",
                        new Kind.Choice(List.of("exit", "proxy")),
                        "proxy",
                        "behavior when the cluster is already full: exit or proxy"),
                obeyed("discovery-proxy", TEXT, "", "HTTP proxy for requests to the discovery service"),
                obeyed("discovery-srv", TEXT, "", "DNS domain whose SRV records list the initial members"),
                obeyed("discovery-srv-name", TEXT, "", "suffix of the SRV service names, as in _etcd-server-NAME"),
                obeyed(
                        "strict-reconfig-check",
                        SWITCH,
                        "false",
                        "reject reconfigurations that would lose quorum; removals and v3 calls are checked unless this is explicitly false"),
                obeyed("force-new-cluster", SWITCH, "false", "start a new single-member cluster from existing data"));
    }

    private static List<Flag> discovery() {
        return List.of(
                obeyed("discovery-token", TEXT, "", "v3 discovery token to bootstrap a new cluster (etcd 3.6)"),
                obeyed("discovery-endpoints", TEXT, "", "comma-separated gRPC endpoints of the v3 discovery service"),
                obeyed("discovery-dial-timeout", TIMESPAN, "2s", "v3 discovery dial timeout"),
                obeyed("discovery-request-timeout", TIMESPAN, "5s", "v3 discovery request timeout"),
                obeyed("discovery-keepalive-time", TIMESPAN, "2s", "keepalive interval; values below 10s mean 10s"),
                obeyed("discovery-keepalive-timeout", TIMESPAN, "6s", "keepalive timeout"),
                obeyed("discovery-insecure-transport", SWITCH, "true", "disable TLS for endpoints without a scheme"),
                obeyed("discovery-insecure-skip-tls-verify", SWITCH, "false", "skip server certificate verification"),
                obeyed("discovery-cert", TEXT, "", "TLS client certificate for v3 discovery"),
                obeyed("discovery-key", TEXT, "", "private key for --discovery-cert"),
                obeyed("discovery-cacert", TEXT, "", "CA bundle that verifies the v3 discovery service"),
                obeyed("discovery-user", new Kind.Secret(), "", "v3 discovery user, as name or name:password"),
                obeyed("discovery-password", new Kind.Secret(), "", "password for --discovery-user"));
    }

    private static List<Flag> proxy() {
        return List.of(
                obeyed("proxy", new Kind.Choice(List.of("off", "readonly", "on")), "off", "mode: off, readonly or on"),
                obeyed("proxy-failure-wait", COUNT, "5000", "milliseconds before retrying a failed endpoint"),
                obeyed("proxy-refresh-interval", COUNT, "30000", "endpoint refresh interval in milliseconds"),
                obeyed("proxy-dial-timeout", COUNT, "1000", "dial timeout in milliseconds"),
                obeyed("proxy-write-timeout", COUNT, "5000", "write timeout in milliseconds"),
                obeyed("proxy-read-timeout", COUNT, "0", "read timeout in milliseconds; 0 disables it"));
    }

    private static List<Flag> security() {
        return List.of(
                obeyed("ca-file", TEXT, "", "deprecated: use --trusted-ca-file with --client-cert-auth"),
                obeyed("cert-file", TEXT, "", "TLS server certificate for client connections"),
                obeyed("key-file", TEXT, "", "private key for --cert-file"),
                obeyed("client-cert-auth", SWITCH, "false", "require and verify client certificates"),
                obeyed("trusted-ca-file", TEXT, "", "CA bundle that verifies client certificates"),
                obeyed("auto-tls", SWITCH, "false", "use a self-signed server certificate, for testing (etcd 3.4)"),
                obeyed("peer-ca-file", TEXT, "", "deprecated: use --peer-trusted-ca-file with --peer-client-cert-auth"),
                obeyed("peer-cert-file", TEXT, "", "TLS certificate for peer connections"),
                obeyed("peer-key-file", TEXT, "", "private key for --peer-cert-file"),
                obeyed("peer-client-cert-auth", SWITCH, "false", "require and verify peer client certificates"),
                obeyed("peer-trusted-ca-file", TEXT, "", "CA bundle that verifies peer certificates"),
                obeyed("peer-auto-tls", SWITCH, "false", "use self-signed, unverified peer certificates (etcd 3.4)"),
                obeyed(
                        "cluster-secret-file",
                        TEXT,
                        "",
                        "file with the cluster secret, which enables mutual TLS on all ports"),
                obeyed(
                        "cluster-secret-hosts",
                        new Kind.Hosts(),
                        "",
                        "with a cluster secret, further DNS names and IP addresses for this server's certificates, such as a load balancer's; they are not advertised"),
                obeyed(
                        "cluster-secret-transition",
                        SWITCH,
                        "false",
                        "allow http URLs while an existing cluster adopts a cluster secret"),
                obeyed(
                        "cluster-size",
                        new Kind.Count(),
                        "3",
                        "with a cluster secret, the number of initial members that discovery must report"),
                obeyed(
                        "local-tls-dir",
                        TEXT,
                        "",
                        "with a cluster secret, where to keep a client certificate for local programs (default: /run/muster/tls, if this user owns it)"));
    }

    private static List<Flag> logging() {
        return List.of(
                obeyed("debug", SWITCH, "false", "enable debug logging"),
                obeyed(
                        "log-level",
                        new Kind.Matching(
                                "(?i)debug|info|warn|warning|error|dpanic|panic|fatal|",
                                "use debug, info, warn or error"),
                        "info",
                        "minimum level: debug, info, warn or error"),
                obeyed("log-format", new Kind.Choice(List.of("json", "console")), "", "json or console"),
                obeyed("log-outputs", TEXT, "default", "comma-separated log targets: stderr, stdout or files"),
                obeyed("log-output", TEXT, "default", "deprecated: use --log-outputs"),
                obeyed(
                        "audit-log",
                        TEXT,
                        "",
                        "log changes and denied requests to this file, such as /var/log/muster/audit.log"),
                obeyed("audit-log-reads", SWITCH, "false", "also log permitted reads to --audit-log"),
                obeyed(
                        "audit-log-max-bytes",
                        COUNT,
                        "536870912",
                        "size of --audit-log together with its rotated files"),
                obeyed("log-package-levels", TEXT, "", "per-package log levels, such as etcdserver=WARNING"),
                obeyed("logger", TEXT, "", "set to zap for structured JSON logs (etcd 3.4)"));
    }

    private static List<Flag> others() {
        return List.of(
                obeyed(
                        "compat",
                        new Kind.Choice(List.of("0.4", "2.3", "3.4", "3.5", "3.6", "3.7")),
                        "2.3",
                        "etcd version to emulate instead of the cluster's: 0.4, 2.3, or 3.4 to 3.7"),
                obeyed(
                        "member-list-auth",
                        SWITCH,
                        "",
                        "require credentials for v3's MemberList (default: from mode 3.6 on)"),
                obeyed("config-file", TEXT, "", "YAML or JSON file that replaces etcd's flags and variables"),
                obeyed("check-config", SWITCH, "false", "validate flags, certificates and data directory, then exit"),
                obeyed("version", SWITCH, "false", "print the version and exit"),
                obeyed(
                        "enable-v2",
                        SWITCH,
                        "true",
                        "serve the v2 API and its console pages, whatever the cluster's mode"),
                obeyed(
                        "v2-deprecation",
                        new Kind.Choice(List.of(
                                "not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone")),
                        "not-yet",
                        "any stage other than not-yet means --enable-v2=false; no data is deleted"),
                obeyed("fleet-lock", SWITCH, "false", "serve the reboot lock to FleetLock clients such as Zincati"),
                obeyed("no-ui", SWITCH, "false", "disable the web console"),
                obeyed("enable-pprof", SWITCH, "false", "serve runtime profiles at /debug/pprof"),
                unused("experimental-v3demo", SWITCH, "false", "enable etcd 2.3's preview of the v3 API"),
                unused("experimental-gRPC-addr", TEXT, "127.0.0.1:2378", "listen address of the v3 preview"),
                unused("experimental-auto-compaction-retention", COUNT, "0", "hours between v3 preview compactions"));
    }

    private static List<Flag> bygone() {
        List<Flag> spoken = List.of(
                obeyed("addr", ADDRESS, "", "etcd 0.4 form of --advertise-client-urls, as host:port"),
                obeyed(
                        "bind-addr",
                        new Kind.Address(true),
                        "",
                        "etcd 0.4 form of --listen-client-urls, as host[:port]"),
                obeyed("peer-addr", ADDRESS, "", "etcd 0.4 form of --initial-advertise-peer-urls, as host:port"),
                obeyed(
                        "peer-bind-addr",
                        new Kind.Address(true),
                        "",
                        "etcd 0.4 form of --listen-peer-urls, as host[:port]"),
                obeyed("peers", new Kind.Refused(false, PEERS_REMEDY), "", "rejected without --compat=0.4"),
                obeyed("peers-file", new Kind.Refused(false, PEERS_REMEDY), "", "rejected without --compat=0.4"));
        Stream<Flag> passedOver = Stream.of(
                        "cluster-active-size",
                        "cluster-remove-delay",
                        "cluster-sync-interval",
                        "config",
                        "force",
                        "max-result-buffer",
                        "max-retry-attempts",
                        "peer-heartbeat-interval",
                        "peer-election-timeout",
                        "retry-interval",
                        "snapshot",
                        "v",
                        "vv")
                .map(name -> unused(name, new Kind.Bygone(), "", "ignored without --compat=0.4"));
        return Stream.concat(spoken.stream(), passedOver).toList();
    }

    private static Flag obeyed(String name, Kind kind, String preset, String about) {
        return new Flag(name, kind, preset, Use.OBEYED, about);
    }

    private static Flag unused(String name, Kind kind, String preset, String about) {
        return new Flag(name, kind, preset, Use.WITHOUT_EFFECT, about);
    }
}

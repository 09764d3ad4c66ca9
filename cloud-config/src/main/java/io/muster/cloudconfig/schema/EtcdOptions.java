package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.choice;
import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.fraction;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.whole;

import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.FlagTable;
import io.muster.common.etcd.V04Flags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The options of a member. Those of coreos-cloudinit 1.14.0 (`config/etcd.go`, `etcd2.go`) come first, in its order.
/// Every other flag of `etcd` follows.
public final class EtcdOptions {
    private static final String ETCD2_ORDER = """
            advertise_client_urls ca_file cert_file client_cert_auth cors data_dir debug discovery discovery_fallback
            discovery_srv discovery_proxy election_timeout enable_pprof force_new_cluster heartbeat_interval
            initial_advertise_peer_urls initial_cluster initial_cluster_state initial_cluster_token key_file
            listen_client_urls listen_peer_urls log_package_levels max_snapshots max_wals name peer_ca_file
            peer_cert_file peer_key_file peer_client_cert_auth peer_trusted_ca_file proxy proxy_dial_timeout
            proxy_failure_wait proxy_read_timeout proxy_refresh_interval proxy_write_timeout snapshot_count
            strict_reconfig_check trusted_ca_file wal_dir
            """;
    private static final Set<String> ACTIONS = Set.of("version", "check_config", "help");
    private static final String BELONGS = "it is an option of etcd2";
    private static final String BELONGS_ORIGINAL = "etcd2 options no longer work for etcd";

    private static final List<SchemaKey> ETCD = originalEtcd();
    private static final List<SchemaKey> ETCD2 = originalEtcd2();

    private EtcdOptions() {}

    /// The flag behind an option.
    ///
    /// @param v04 whether the member has `compat: 0.4`
    public static Optional<Flag> flagOf(String option, boolean v04) {
        FlagTable table = v04 ? V04Flags.TABLE : EtcdFlags.TABLE;
        return Optional.ofNullable(table.byName().get(option.replace('_', '-')));
    }

    /// Whether the member ignores or rejects an option without `compat: 0.4`.
    public static boolean needsCompat(String option) {
        return flagOf(option, false)
                .map(flag -> flag.kind() instanceof Flag.Kind.Bygone || flag.kind() instanceof Flag.Kind.Refused)
                .orElse(true);
    }

    /// Whether this flag makes `etcd` print something and exit. It is not an option.
    public static boolean isAction(String name) {
        return ACTIONS.contains(name);
    }

    /// Whether coreos-cloudinit has this option in a member's section.
    public static boolean isOriginal(OptionSection section, String option) {
        return original(section).stream().anyMatch(key -> key.name().equals(option));
    }

    static List<SchemaKey> of(OptionSection section) {
        Map<String, SchemaKey> keys = new LinkedHashMap<>();
        original(section).forEach(key -> keys.put(key.name(), key));
        for (String name : V04Flags.TABLE.byName().keySet()) {
            String option = name.replace('-', '_');
            // a name with a dot cannot be a variable
            if (!isAction(option) && !name.contains(".")) {
                keys.computeIfAbsent(option, EtcdOptions::key);
            }
        }
        return List.copyOf(keys.values());
    }

    private static List<SchemaKey> original(OptionSection section) {
        return section == OptionSection.ETCD ? ETCD : ETCD2;
    }

    /// The options of etcd 0.4. Options of etcd2 are deprecated there, but still passed on.
    private static List<SchemaKey> originalEtcd() {
        return List.of(
                text("addr", "address advertised to clients, HOST:PORT"),
                etcd2Only(text("advertise_client_urls", "comma-separated client URLs to advertise")),
                text("bind_addr", "address to listen on for clients, HOST:PORT"),
                text("ca_file", "CA bundle that verifies client certificates"),
                text("cert_file", "TLS server certificate for client connections"),
                whole("cluster_active_size", "number of voting members; others become standbys"),
                fraction("cluster_remove_delay", "seconds after which an unreachable member is removed"),
                fraction("cluster_sync_interval", "member list sync interval in seconds"),
                text("cors", "comma-separated origins allowed by CORS"),
                text("data_dir", "data directory"),
                text("discovery", "discovery URL, including the token, to bootstrap the cluster"),
                etcd2Only(text("discovery_fallback", "behavior when discovery fails: exit or proxy")),
                etcd2Only(text("discovery_srv", "DNS domain whose SRV records list the initial members")),
                etcd2Only(text("discovery_proxy", "HTTP proxy for requests to the discovery service")),
                etcd2Only(whole("election_timeout", "election timeout in milliseconds")),
                etcd2Only(flag("force_new_cluster", "starts a new single-member cluster from existing data")),
                text("graphite_host", "Graphite server for metrics, HOST:PORT"),
                etcd2Only(whole("heartbeat_interval", "heartbeat interval in milliseconds")),
                fraction("http_read_timeout", "HTTP read timeout in seconds"),
                fraction("http_write_timeout", "HTTP write timeout in seconds"),
                etcd2Only(text("initial_advertise_peer_urls", "peer URLs to advertise")),
                etcd2Only(text("initial_cluster", "comma-separated initial members, as NAME=URL")),
                etcd2Only(text("initial_cluster_state", "new, or existing to join an existing cluster")),
                etcd2Only(text("initial_cluster_token", "unique cluster token used at bootstrap")),
                text("key_file", "private key of cert_file"),
                etcd2Only(text("listen_client_urls", "comma-separated URLs to listen on for client traffic")),
                etcd2Only(text("listen_peer_urls", "comma-separated URLs to listen on for peer traffic")),
                whole("max_result_buffer", "maximum results buffered for a slow client"),
                whole("max_retry_attempts", "maximum attempts to join a cluster"),
                etcd2Only(whole("max_snapshots", "snapshot files to retain; 0 retains all")),
                etcd2Only(whole("max_wals", "WAL files to retain; 0 retains all")),
                text("name", "member name; defaults to the machine ID"),
                text("peer_addr", "address advertised to peers, HOST:PORT"),
                text("peer_bind_addr", "address to listen on for peers, HOST:PORT"),
                text("peer_ca_file", "CA bundle that verifies peer certificates"),
                text("peer_cert_file", "TLS certificate for peer connections"),
                whole("peer_election_timeout", "election timeout in milliseconds"),
                whole("peer_heartbeat_interval", "heartbeat interval in milliseconds"),
                text("peer_key_file", "private key of peer_cert_file"),
                text("peers", "comma-separated members to join, as HOST:PORT"),
                text("peers_file", "file that lists members to join"),
                etcd2Only(text("proxy", "proxy mode: on, off or readonly")),
                fraction("retry_interval", "seconds between attempts to join a cluster"),
                flag("snapshot", "enables snapshots"),
                whole("snapshot_count", "committed entries that trigger a snapshot"),
                text("trace", "enables tracing in etcd 0.4"),
                flag("verbose", "enables verbose logging"),
                flag("very_verbose", "enables very verbose logging"),
                flag("very_very_verbose", "enables the most verbose logging"));
    }

    private static List<SchemaKey> originalEtcd2() {
        return Stream.of(ETCD2_ORDER.strip().split("\\s+"))
                .map(option -> switch (option) {
                    case "ca_file" ->
                        key(option)
                                .deprecated(
                                        "trusted_ca_file and client_cert_auth replace it",
                                        "ca_file obsoleted by trusted_ca_file and client_cert_auth");
                    case "peer_ca_file" ->
                        key(option)
                                .deprecated(
                                        "peer_trusted_ca_file and peer_client_cert_auth replace it",
                                        "peer_ca_file obsoleted peer_trusted_ca_file and peer_client_cert_auth");
                    case "proxy" ->
                        choice(option, "runs as a proxy instead of a member", List.of("on", "off", "readonly"));
                    // the unit has other defaults than the program
                    case "name" -> text(option, "member name; defaults to the machine ID");
                    case "data_dir" -> text(option, "data directory; defaults to /var/lib/etcd2");
                    default -> key(option);
                })
                .toList();
    }

    /// A flag that only `compat: 0.4` gives a meaning has the type that it has there.
    private static SchemaKey key(String option) {
        Flag flag = flagOf(option, needsCompat(option)).orElseThrow();
        String meaning = flag.about()
                + (flag.use() == Flag.Use.WITHOUT_EFFECT ? " (no effect)" : "")
                + (needsCompat(option) ? "; needs compat: 0.4" : "");
        return switch (flag.kind()) {
            case Flag.Kind.Switch _ -> flag(option, meaning);
            case Flag.Kind.Count _ -> whole(option, meaning);
            case Flag.Kind.Seconds _ -> fraction(option, meaning);
            default -> text(option, meaning);
        };
    }

    private static SchemaKey etcd2Only(SchemaKey key) {
        return key.deprecated(BELONGS, BELONGS_ORIGINAL);
    }
}

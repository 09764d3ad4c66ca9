package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.choice;
import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.fraction;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.whole;

import java.util.List;

/// The options of a member, in the order of coreos-cloudinit 1.14.0 (`config/etcd.go`, `etcd2.go`).
final class EtcdOptions {
    private static final String BELONGS = "it is an option of etcd2";
    private static final String BELONGS_ORIGINAL = "etcd2 options no longer work for etcd";

    private EtcdOptions() {}

    /// The options of etcd 0.4. Options of etcd2 are deprecated there, but still passed on.
    static List<SchemaKey> etcd() {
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

    static List<SchemaKey> etcd2() {
        return List.of(
                text("advertise_client_urls", "comma-separated client URLs to advertise"),
                text("ca_file", "CA bundle that verifies client certificates")
                        .deprecated(
                                "trusted_ca_file and client_cert_auth replace it",
                                "ca_file obsoleted by trusted_ca_file and client_cert_auth"),
                text("cert_file", "TLS server certificate for client connections"),
                flag("client_cert_auth", "requires and verifies client certificates"),
                text("cors", "comma-separated origins allowed by CORS"),
                text("data_dir", "data directory"),
                flag("debug", "enables debug logging"),
                text("discovery", "discovery URL, including the token, to bootstrap the cluster"),
                text("discovery_fallback", "behavior when discovery fails: exit or proxy"),
                text("discovery_srv", "DNS domain whose SRV records list the initial members"),
                text("discovery_proxy", "HTTP proxy for requests to the discovery service"),
                whole("election_timeout", "election timeout in milliseconds"),
                flag("enable_pprof", "serves runtime profiles at /debug/pprof"),
                flag("force_new_cluster", "starts a new single-member cluster from existing data"),
                whole("heartbeat_interval", "heartbeat interval in milliseconds"),
                text("initial_advertise_peer_urls", "comma-separated peer URLs to advertise"),
                text("initial_cluster", "comma-separated initial members, as NAME=URL"),
                text("initial_cluster_state", "new, or existing to join an existing cluster"),
                text("initial_cluster_token", "unique cluster token used at bootstrap"),
                text("key_file", "private key of cert_file"),
                text("listen_client_urls", "comma-separated URLs to listen on for client traffic"),
                text("listen_peer_urls", "comma-separated URLs to listen on for peer traffic"),
                text("log_package_levels", "comma-separated log levels, as PACKAGE=LEVEL"),
                whole("max_snapshots", "snapshot files to retain; 0 retains all"),
                whole("max_wals", "WAL files to retain; 0 retains all"),
                text("name", "member name; defaults to the machine ID"),
                text("peer_ca_file", "CA bundle that verifies peer certificates")
                        .deprecated(
                                "peer_trusted_ca_file and peer_client_cert_auth replace it",
                                "peer_ca_file obsoleted peer_trusted_ca_file and peer_client_cert_auth"),
                text("peer_cert_file", "TLS certificate for peer connections"),
                text("peer_key_file", "private key of peer_cert_file"),
                flag("peer_client_cert_auth", "requires and verifies peer client certificates"),
                text("peer_trusted_ca_file", "CA bundle that verifies peer certificates"),
                choice("proxy", "runs as a proxy instead of a member", List.of("on", "off", "readonly")),
                whole("proxy_dial_timeout", "proxy dial timeout in milliseconds"),
                whole("proxy_failure_wait", "milliseconds before a proxy retries a failed endpoint"),
                whole("proxy_read_timeout", "proxy read timeout in milliseconds"),
                whole("proxy_refresh_interval", "proxy endpoint refresh interval in milliseconds"),
                whole("proxy_write_timeout", "proxy write timeout in milliseconds"),
                whole("snapshot_count", "committed entries that trigger a snapshot"),
                flag("strict_reconfig_check", "rejects reconfigurations that would lose quorum"),
                text("trusted_ca_file", "CA bundle that verifies client certificates"),
                text("wal_dir", "dedicated WAL directory; defaults to one in data_dir"),
                // Only Muster has these.
                text("join", "without data, joins the cluster at these client URLs, or auto"),
                text("join_cacert", "CA bundle that verifies the cluster; defaults to trusted_ca_file"),
                text("join_cert", "TLS client certificate for join; defaults to cert_file"),
                text("join_key", "private key of join_cert"));
    }

    private static SchemaKey etcd2Only(SchemaKey key) {
        return key.deprecated(BELONGS, BELONGS_ORIGINAL);
    }
}

package io.muster.keyspace.server;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What monitoring finds on the port of a whole server: etcd's names, and values that come from where they say.
class MetricsTest {
    private static final String URL = "http://127.0.0.1:";

    @TempDir
    Path dir;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = Ports.free();
    private KeyspaceServer server;

    @BeforeEach
    void start() throws Exception {
        String client = URL + port;
        String peer = URL + Ports.free();
        server = (KeyspaceServer) RunningServer.start(ServerConfig.parse(
                List.of(
                        "--name=m1",
                        "--data-dir=" + dir.resolve("m1"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--snapshot-count=100"),
                Map.of()));
    }

    @AfterEach
    void stop() {
        server.close();
        http.close();
    }

    @ParameterizedTest
    @CsvSource({"alerts.yaml, 14", "dashboard.json, 16"})
    void alertsAndDashboardAskForWhatIsThere(String file, int expressions) throws Exception {
        http.send(
                HttpRequest.newBuilder(URI.create(URL + port + "/v2/keys" + RebootLock.ALL.path() + "/semaphore"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .PUT(BodyPublishers.ofString("value={\"semaphore\":0,\"max\":1,\"holders\":[\"m1\"]}"))
                        .build(),
                BodyHandlers.discarding());
        HttpRequest v3 = HttpRequest.newBuilder(URI.create(URL + port + "/v3/kv/put"))
                .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        Eventually.await(
                "a v3 write", () -> http.send(v3, BodyHandlers.discarding()).statusCode() == 200);
        // Metrics about peers need a peer.
        http.send(
                HttpRequest.newBuilder(URI.create(URL + port + "/v2/members"))
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString("{\"peerURLs\":[\"" + URL + Ports.free() + "\"]}"))
                        .build(),
                BodyHandlers.discarding());
        String metrics = Eventually.await(
                "a peer",
                Duration.ofMinutes(1),
                () -> get("/metrics"),
                text -> text.contains("etcd_network_active_peers"));
        List<String> asked = Pattern.compile("\"?expr\"?: (.*)")
                .matcher(Files.readString(Path.of("../docs/monitoring", file)))
                .results()
                .map(found -> found.group(1))
                // These exist only with a backup; ContinuousBackupIT reads them.
                .filter(expression -> !expression.contains("muster_backup_"))
                .toList();

        assertTrue(asked.size() >= expressions, asked.toString());
        for (String expression : asked) {
            List<String> names = Pattern.compile("\\b(etcd|muster|process|grpc_server)_\\w+")
                    .matcher(expression)
                    .results()
                    .map(MatchResult::group)
                    .toList();
            assertFalse(names.isEmpty(), expression);
            for (String name : names) {
                assertTrue(metrics.lines().anyMatch(line -> line.matches(name + "[{ ].*")), expression);
            }
        }
    }

    @Test
    void familiesHaveTheNamesThatDashboardsAskFor() throws Exception {
        put("/a");
        get("/v2/keys/a?quorum=true");
        get("/v2/keys/missing");

        String families = get("/metrics")
                .lines()
                .filter(line -> line.matches("# TYPE (etcd|muster|process)_.*"))
                .map(line -> line.substring("# TYPE ".length()))
                .sorted()
                .collect(joining("\n"));

        assertEquals("""
                etcd_cluster_version gauge
                etcd_debugging_snap_save_total_duration_seconds histogram
                etcd_debugging_snap_save_total_duration_seconds_max gauge
                etcd_debugging_store_expires_total counter
                etcd_debugging_store_reads_failed_total counter
                etcd_debugging_store_reads_total counter
                etcd_debugging_store_watch_requests_total counter
                etcd_debugging_store_watchers gauge
                etcd_debugging_store_writes_failed_total counter
                etcd_debugging_store_writes_total counter
                etcd_disk_wal_fsync_duration_seconds histogram
                etcd_disk_wal_fsync_duration_seconds_max gauge
                etcd_disk_wal_write_bytes_total counter
                etcd_disk_wal_write_duration_seconds histogram
                etcd_disk_wal_write_duration_seconds_max gauge
                etcd_http_failed_total counter
                etcd_http_received_total counter
                etcd_http_successful_duration_seconds histogram
                etcd_http_successful_duration_seconds_max gauge
                etcd_network_known_peers gauge
                etcd_server_has_leader gauge
                etcd_server_health_failures gauge
                etcd_server_health_success gauge
                etcd_server_heartbeat_send_failures_total counter
                etcd_server_id gauge
                etcd_server_is_leader gauge
                etcd_server_is_learner gauge
                etcd_server_leader_changes_seen_total counter
                etcd_server_proposals_applied_total counter
                etcd_server_proposals_committed_total counter
                etcd_server_proposals_failed_total counter
                etcd_server_proposals_pending gauge
                etcd_server_read_indexes_failed_total counter
                etcd_server_slow_read_indexes_total counter
                etcd_server_version gauge
                etcd_snap_fsync_duration_seconds histogram
                etcd_snap_fsync_duration_seconds_max gauge
                etcd_store_expires_total counter
                etcd_store_reads_failed_total counter
                etcd_store_reads_total counter
                etcd_store_watch_requests_total counter
                etcd_store_watchers gauge
                etcd_store_writes_failed_total counter
                etcd_store_writes_total counter
                muster_client_certificate_expiration_timestamp_seconds gauge
                muster_client_certificates_expiring gauge
                muster_clients gauge
                muster_clients_dropped_total counter
                muster_cluster_version gauge
                muster_cluster_version_supported gauge
                muster_condition gauge
                muster_data_confirmed_index gauge
                muster_data_damaged gauge
                muster_disk_free_bytes gauge
                muster_disk_wait_seconds gauge
                muster_diverged_members gauge
                muster_limit gauge
                muster_limit_refused_total counter
                muster_limit_used gauge
                muster_limit_waiting gauge
                muster_memory_live_bytes gauge
                muster_memory_max_bytes gauge
                muster_throttle_delayed_requests_total counter
                muster_throttle_refused_requests_total counter
                muster_throttle_waiting_requests gauge
                muster_writes_refused gauge
                process_cpu_seconds_total counter
                process_max_fds gauge
                process_open_fds gauge
                process_resident_memory_bytes gauge
                process_start_time_seconds gauge
                process_virtual_memory_bytes gauge""", families);
    }

    @Test
    void valuesComeFromTheEngineTheLogAndTheRequests() throws Exception {
        for (int i = 0; i < 20; i++) {
            put("/a");
        }
        get("/v2/keys/a?quorum=true");

        assertEquals(1, value("etcd_server_has_leader"));
        assertEquals(1, value("etcd_server_is_leader"));
        assertEquals(1, value("etcd_server_leader_changes_seen_total"));
        assertEquals(1, value("etcd_server_id{server_id=\"" + server.self().hexId() + "\"}"));
        assertEquals(0, value("etcd_server_proposals_failed_total"));
        // After its start, the member proposes entries of its own.
        Eventually.polling("the member to be idle", Duration.ofMillis(50)).untilAsserted(() -> {
            assertEquals(0, value("etcd_server_proposals_pending"));
            assertEquals((double) server.status().index(), value("etcd_server_proposals_applied_total"));
            assertEquals((double) server.status().index(), value("etcd_server_proposals_committed_total"));
        });
        assertTrue(value("etcd_disk_wal_fsync_duration_seconds_count") >= 20);
        assertEquals(20, value("etcd_http_successful_duration_seconds_count{method=\"PUT\"}"));
        assertEquals(1, value("etcd_http_received_total{method=\"QGET\"}"));
        assertTrue(value("muster_disk_free_bytes") > 0);
        assertEquals(0, value("muster_disk_wait_seconds"));
        assertEquals(0, value("muster_writes_refused"));
        assertEquals(0, value("muster_diverged_members{reason=\"data\"}"));
        Eventually.await("a comparison", () -> value("muster_data_confirmed_index") > 0);
        assertTrue(value("process_open_fds") > 0);
    }

    @Test
    void healthChecksAndV3RequestsAreMeasured() throws Exception {
        Eventually.await("health", () -> get("/health").contains("true"));
        get("/readyz");
        assertEquals(1, value("etcd_server_health_success"));
        assertEquals(1, value("etcd_server_healthcheck{name=\"linearizable_read\",type=\"readyz\"}"));

        Eventually.await("a v3 write", () -> post("kv/put", "{\"key\":\"YQ==\"}") == 200);
        post("kv/range", "{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}");
        post("kv/range", "{\"key\":\"YQ==\",\"revision\":99}");
        post("kv/txn", "{}");
        post("maintenance/hash", "{}");
        post("maintenance/snapshot", "{}");
        post("maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}");
        double failures = value("etcd_server_health_failures");
        get("/health");

        assertEquals(failures + 1, value("etcd_server_health_failures"));
        String requests = "etcd_server_request_duration_seconds_count{success=\"%s\",type=\"%s\"}";
        for (String type : List.of("Put", "Range", "ReadonlyTxn", "Alarm")) {
            assertEquals(1, value(requests.formatted(true, type)), type);
        }
        assertEquals(1, value(requests.formatted(false, "Range")));
        assertEquals(1, value("etcd_server_range_duration_seconds_count{success=\"true\"}"));
        assertEquals(1, value("etcd_server_apply_duration_seconds_count{op=\"Put\",success=\"true\",version=\"v3\"}"));
        assertEquals(1, value("etcd_mvcc_hash_duration_seconds_count"));
        assertEquals(1, value("etcd_disk_backend_snapshot_duration_seconds_count"));
        assertEquals(0, value("etcd_disk_defrag_inflight"));
        assertTrue(value("etcd_disk_wal_write_bytes_total") > 0);
        assertTrue(value("os_fd_limit") > value("os_fd_used"));
        try (var _ = server.view().v3().view()) {
            assertTrue(value("etcd_mvcc_db_open_read_transactions") >= 1);
        }
    }

    /// Raft sends nothing between followers, or to a member that is down.
    @Test
    void idleLinksReportRoundTripsAndFailures() throws Exception {
        try (Servers servers = new Servers(dir)) {
            Servers.Place a = servers.place("a");
            Servers.Place b = servers.place("b");
            String cluster = "--initial-cluster=" + a.listed() + "," + b.listed();
            servers.start(a, cluster);
            KeyspaceServer peer = servers.start(b, cluster);
            String to = "{To=\"" + peer.self().hexId() + "\"}";
            Callable<String> scrape =
                    () -> servers.get(a.clientUrl() + "/metrics").body();
            Eventually.await(
                    "a round trip",
                    () -> value(scrape.call(), "etcd_network_peer_round_trip_time_seconds_sum" + to) > 0);

            peer.close();
            String failures = "etcd_network_peer_sent_failures_total" + to;
            Eventually.await("the loss of the link", () -> value(scrape.call(), "etcd_server_has_leader") == 0);
            double before = value(scrape.call(), failures);
            Eventually.await("more failures", () -> value(scrape.call(), failures) > before + 1);
        }
    }

    private int post(String path, String body) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(URL + port + "/v3/" + path))
                                .POST(BodyPublishers.ofString(body))
                                .build(),
                        BodyHandlers.discarding())
                .statusCode();
    }

    private double value(String series) throws Exception {
        return value(get("/metrics"), series);
    }

    private static double value(String metrics, String series) {
        List<String> found =
                metrics.lines().filter(line -> line.startsWith(series + " ")).toList();
        assertEquals(1, found.size(), series);
        return Double.parseDouble(found.getFirst().substring(series.length() + 1));
    }

    private void put(String key) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(URL + port + "/v2/keys" + key))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .PUT(BodyPublishers.ofString("value=1"))
                .build();
        assertTrue(http.send(request, BodyHandlers.ofString()).statusCode() < 300);
    }

    private String get(String path) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(URL + port + path)).build(), BodyHandlers.ofString())
                .body();
    }
}

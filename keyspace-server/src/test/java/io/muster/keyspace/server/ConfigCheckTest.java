package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCheckTest {
    @TempDir
    Path dir;

    @Test
    void theBackupKeyIsReadByTheCheckAndNotWithTheFlags() throws Exception {
        ConfigCheck check = check(place(), "--backup-url=" + dir, "--backup-key-file=" + dir.resolve("key"));

        assertTrue(check.report().contains("error: cannot read the backup key " + dir.resolve("key")), check.report());
    }

    @Test
    void reportsDifferencesAndWritesNothing() throws Exception {
        ConfigCheck check = check(
                place().secured(),
                "--auto-tls",
                "--peer-auto-tls",
                "--backend-batch-limit=1",
                "--wal-dir=" + dir.resolve("wal"),
                "--log-outputs=" + dir.resolve("log"),
                "--listen-metrics-urls=unix://" + dir.resolve("socket"));

        assertTrue(check.passed(), check.report());
        assertTrue(check.report().contains("no effect: --backend-batch-limit"), check.report());
        assertTrue(check.report().contains("differs from etcd: Muster and etcd members"), check.report());
        assertEquals(List.of(dir), files());
    }

    @Test
    void passesWhileAServerUsesThePortsAndTheDirectory() throws Exception {
        try (Servers servers = new Servers(dir)) {
            Place place = servers.place("a");
            servers.start(place);

            ConfigCheck check = check(place);

            assertTrue(check.passed(), check.report());
            assertTrue(check.report().contains("resume member"), check.report());
            assertTrue(check(place, "--force-new-cluster").report().contains("would remove all other members"));
            Eventually.await("a write", () -> servers.put(place, "/k", "v") / 100 == 2);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--discovery-token=t --discovery-endpoints=https://127.0.0.1:1 --discovery-cacert=missing.crt | missing.crt",
                "--listen-client-urls=https://127.0.0.1:1 --cert-file=missing.crt --key-file=missing.key | missing.",
                "--listen-client-urls=http://192.0.2.1:1    | no network interface",
                "--listen-metrics-urls=http://localhost:1   | cannot listen on both",
                "--listen-client-urls=unix://missing/socket | not a writable directory",
                "--log-outputs=missing/log                  | cannot log to missing/log",
                "--discovery=http://127.0.0.1:1/            | without a token",
                "--initial-cluster-state=existing           | needs a cluster to join"
            })
    void failsWhenTheStartWould(String flags, String message) throws Exception {
        ConfigCheck check = check(place(), flags.split(" ", -1));

        assertFalse(check.passed(), check.report());
        assertTrue(check.report().contains(message), check.report());
    }

    @Test
    void httpAndHttpsMayShareAnAddress() throws Exception {
        ConfigCheck check = check(place(), "--listen-client-urls=http://127.0.0.1:1,https://127.0.0.1:1", "--auto-tls");

        assertTrue(check.passed(), check.report());
    }

    @Test
    void checksTheMetricsUrlOfAProxy() throws Exception {
        ConfigCheck check = check(place(), "--proxy=on", "--listen-metrics-urls=http://localhost:1");

        assertTrue(check.report().contains("cannot listen on both"), check.report());
    }

    @Test
    void failsWhenMemberIsAFile() throws Exception {
        Files.createFile(Files.createDirectory(place().dataDir()).resolve("member"));

        assertFalse(check(place()).passed());
    }

    @Test
    void passesWithADamagedCertificateThatAStartRegenerates() throws Exception {
        Path fixtures = Files.createDirectories(place().dataDir().resolve("fixtures/client"));
        Files.writeString(fixtures.resolve("cert.pem"), "damaged");
        Files.writeString(fixtures.resolve("key.pem"), "damaged");

        ConfigCheck check = check(place().secured(), "--auto-tls", "--peer-auto-tls");

        assertTrue(check.passed(), check.report());
        assertEquals("damaged", Files.readString(fixtures.resolve("cert.pem")));
    }

    private Place place() {
        return new Place("http", "a", dir.resolve("data"), 1, 2);
    }

    private static ConfigCheck check(Place place, String... flags) throws StartFailure {
        return ConfigCheck.of(ServerConfig.parse(place.flags(flags), Map.of()));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.toList();
        }
    }
}

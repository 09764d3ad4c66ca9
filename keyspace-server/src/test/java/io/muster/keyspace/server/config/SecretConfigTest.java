package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.etcd.SecretFlags;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretConfigTest {
    private static final String FILE = "--cluster-secret-file=secret";

    @Test
    void defaultUrlsUseTls() throws StartFailure {
        ServerConfig config = ServerConfig.parse(List.of(FILE), Map.of());

        assertEquals(List.of("https://localhost:2379", "https://localhost:4001"), config.clientUrls());
        assertTrue(config.addresses().listenClients().stream().allMatch(ServerUrl::secure));
        assertTrue(config.addresses().listenPeers().stream().allMatch(ServerUrl::secure));
    }

    @Test
    void plainUrlsAndOtherCertificatesAreRefused() {
        for (String flag : SecretFlags.URLS) {
            String url = (flag.equals("initial-cluster") ? "default=" : "") + "http://127.0.0.1:1";
            assertTrue(
                    refusal(Map.of(), FILE, "--" + flag + "=" + url).contains("--" + flag + " has http://127.0.0.1:1"),
                    flag);
        }
        for (String flag : SecretFlags.REPLACED) {
            assertTrue(
                    refusal(Map.of(), FILE, "--" + flag + "=true").contains("--" + flag + " cannot be combined"), flag);
        }
    }

    @Test
    void furtherHostsAreNormalizedAndNotAdvertised() throws StartFailure {
        ServerConfig config = ServerConfig.parse(
                List.of(FILE, "--host-whitelist=other"),
                Map.of("ETCD_CLUSTER_SECRET_HOSTS", "LB.example.com., *.etcd.test,10.0.0.100,[2001:db8::1],etcd_1"));

        assertEquals(
                List.of("lb.example.com", "*.etcd.test", "10.0.0.100", "2001:db8::1", "etcd_1"),
                config.tls().secret().orElseThrow().hosts());
        assertEquals(List.of("https://localhost:2379", "https://localhost:4001"), config.clientUrls());
        assertTrue(config.clients().hosts().names().contains("lb.example.com"));
    }

    @Test
    void furtherHostsMustBeValidAndTakeEffect() {
        String flag = "--cluster-secret-hosts=";
        for (String bad : List.of(
                "https://lb",
                "lb:2379",
                "[::1]:2379",
                "10.0.0.0/24",
                "10.0.0.256",
                "010.0.0.1",
                "10.1",
                "0.0.0.0",
                "::",
                "fe80::1%eth0",
                "*",
                "a.*.com",
                "a*.com",
                "a b",
                "a..b",
                "-a",
                "büro",
                "",
                "a".repeat(64))) {
            assertTrue(refusal(Map.of(), FILE, flag + "good," + bad).contains("'" + bad + "' is "), bad);
        }
        assertTrue(refusal(Map.of(), FILE, flag + "a,".repeat(100) + "a").contains("at most 100"));
        assertTrue(refusal(Map.of(), flag + "lb").contains("needs --cluster-secret-file"));
        assertTrue(refusal(Map.of(), FILE, flag + "lb", "--cluster-secret-transition")
                .contains("add an https URL"));
    }

    @Test
    void misplacedSecretStopsTheStartAndIsNotRepeated() {
        String secret = ClusterSecret.generate(new SecureRandom()).reveal();

        assertFalse(refusal(Map.of("ETCD_CLUSTER_SECRET", secret)).contains(secret));
        assertFalse(refusal(Map.of(), "--cluster-secret", secret).contains(secret));
        assertFalse(refusal(Map.of(), FILE, "--cluster-secret-hosts", secret).contains(secret));
    }

    @Test
    void secretInAConfigurationFileStopsTheStart(@TempDir Path root) throws IOException {
        String secret = ClusterSecret.generate(new SecureRandom()).reveal();
        for (String line : List.of("cluster-secret: " + secret, "cluster_secret_file: secret")) {
            Path file = Files.writeString(root.resolve("etcd.yml"), line + "\n");

            assertFalse(refusal(Map.of(), "--config-file=" + file).contains(secret));
        }
    }

    private static String refusal(Map<String, String> environment, String... args) {
        return String.valueOf(assertThrows(StartFailure.class, () -> ServerConfig.parse(List.of(args), environment))
                .getMessage());
    }
}

package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.SubjectNames;
import io.muster.keyspace.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertifiedHostsTest implements CertifiedHosts.HostNetwork {
    private String hostname = "Node-1.example.com";
    private List<String> addresses = List.of("192.0.2.1", "fe80::1");
    private long nanoTime;

    @TempDir
    Path root;

    @Override
    public String hostname() {
        return hostname;
    }

    @Override
    public List<InetAddress> addresses() throws IOException {
        if (addresses.isEmpty()) {
            throw new IOException("no network interfaces");
        }
        return addresses.stream().map(InetAddress::ofLiteral).toList();
    }

    @Test
    void certificateFollowsTheAddressesAndTheHostname() throws Exception {
        SecretTls tls = tls("0.0.0.0");
        assertTrue(Stream.of("192.0.2.1", "node-1", "node-1.example.com").allMatch(names(tls)::match));
        assertFalse(names(tls).match("fe80::1"));

        addresses = List.of("192.0.2.100", "2001:db8::1");
        hostname = "renamed";
        assertTrue(Stream.of("192.0.2.100", "2001:db8::1", "renamed").allMatch(names(tls)::match));
        assertFalse(Stream.of("192.0.2.1", "node-1").anyMatch(names(tls)::match));

        String stamp = tls.stamp();
        for (List<String> same : List.of(addresses.reversed(), List.<String>of())) {
            addresses = same;
            assertTrue(names(tls).match("192.0.2.100"));
            assertEquals(stamp, tls.stamp());
        }
    }

    @Test
    void malformedHostnameAndAddressesWithoutAListenerAreLeftOut() throws Exception {
        SecretTls tls = tls("127.0.0.1");
        for (String malformed : List.of("", "(none)", "my laptop", "büro", "1234", "10.1.2.3", "*.example.com")) {
            hostname = malformed;
            assertEquals("localhost, 127.0.0.1, 0:0:0:0:0:0:0:1", names(tls).toString(), malformed);
        }
    }

    private SecretTls tls(String listenHost) throws Exception {
        Path file = Files.writeString(
                root.resolve("secret"), SecureServers.newRing().reveal());
        ServerConfig config = ServerConfig.parse(
                List.of(
                        "--cluster-secret-file=" + file,
                        "--listen-client-urls=https://" + listenHost + ":2379",
                        "--advertise-client-urls=https://localhost:2379"),
                Map.of());
        var hosts = new CertifiedHosts(config, this, () -> nanoTime);
        return SecretTls.ofPort(new SecretSettings(file, false), DerivedCa.Port.CLIENT, hosts::current);
    }

    private SubjectNames names(SecretTls tls) throws Exception {
        nanoTime += Duration.ofSeconds(1).toNanos();
        return SubjectNames.of(tls.identity().certificate());
    }
}

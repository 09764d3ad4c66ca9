package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.dist.Installer.Node;
import io.muster.keyspace.fixture.ClientCertificates;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.fixture.TestAuthority.Identity;
import io.muster.keyspace.fixture.TestExtensions;
import io.muster.keyspace.fixture.TlsProbe;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Three members form a cluster from each installer's settings, and reject the same clients as Debian's etcd.
@Tag("programs")
class InstallerSettingsIT {
    private static final String ANONYMOUS = "no certificate";
    private static final String ELSEWHERE = "certificate for another address";
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final ClientCertificates CERTIFICATES = new ClientCertificates();

    private static final Map<String, SSLContext> clients = new TreeMap<>();
    private static Path directory;
    private static HttpClient http;

    private final List<ServerProcess> running = new ArrayList<>();

    @BeforeAll
    static void writeCertificates(@TempDir Path temporary) throws UnusableTls {
        directory = temporary;
        Path ca = directory.resolve("ca.crt");
        TestAuthority.writePem(ca, CERTIFICATES.trusted().toArray());
        Map<String, Identity> identities = new TreeMap<>(CERTIFICATES.accepted());
        identities.putAll(CERTIFICATES.rejected());
        identities.put(ELSEWHERE, CERTIFICATES.ca().issue("client", "EC", TestExtensions.names("10.0.0.1")));
        for (Map.Entry<String, Identity> client : identities.entrySet()) {
            clients.put(client.getKey(), write("client", client.getValue()));
        }
        clients.put(ANONYMOUS, new TlsFiles(null, null, ca).context());
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(write("member", CERTIFICATES.ca().issue("member", "EC")))
                .build();
    }

    @AfterEach
    void killServers() {
        running.forEach(ServerProcess::kill);
    }

    @AfterAll
    static void closeClient() {
        http.close();
    }

    @ParameterizedTest
    @EnumSource
    void formsAClusterAndRejectsTheSameClientsAsEtcd(Installer installer) throws IOException {
        Node reference = node(installer, "etcd");
        start(Prerequisites.program("etcd", "etcd-server"), installer, reference, List.of(reference), "new");
        List<Node> nodes =
                IntStream.range(0, 3).mapToObj(i -> node(installer, "m" + i)).toList();
        Path muster = Image.current().program("etcd");
        for (int i = 0; i < nodes.size(); i++) {
            if (installer == Installer.KUBEADM) {
                join(muster, nodes.subList(0, i + 1));
            } else {
                start(muster, installer, nodes.get(i), nodes, "new");
            }
        }

        await(nodes.getFirst(), "PUT", "/v2/keys/a?value=1", "", 200, 201);
        for (Node node : nodes) {
            await(node, "GET", "/v2/keys/a?quorum=true", "", 200);
        }
        await(reference, "GET", "/health", "", 200);
        Set<String> expected = new TreeSet<>(CERTIFICATES.rejected().keySet());
        expected.add(ANONYMOUS);
        assertEquals(expected, rejectedAt(reference.port()), "etcd's client port");
        assertEquals(expected, rejectedAt(nodes.getLast().port()), "client port");
        expected.add(ELSEWHERE);
        assertEquals(expected, rejectedAt(reference.port() + 1), "etcd's peer port");
        assertEquals(expected, rejectedAt(nodes.getLast().port() + 1), "peer port");
    }

    private void join(Path program, List<Node> cluster) throws IOException {
        Node added = cluster.getLast();
        if (cluster.size() > 1) {
            await(cluster.getFirst(), "POST", "/v2/members", "{\"peerURLs\":[\"" + added.peerUrl() + "\"]}", 201, 409);
        }
        start(program, Installer.KUBEADM, added, cluster, cluster.size() > 1 ? "existing" : "new");
        await(added, "GET", "/v2/keys/?quorum=true", "", 200);
    }

    private void start(Path program, Installer installer, Node node, List<Node> cluster, String state)
            throws IOException {
        String members =
                cluster.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(","));
        Installer.Launch launch = installer.launch(node, members, state);
        List<String> command = new ArrayList<>(launch.arguments());
        command.addFirst(program.toString());
        running.add(ServerProcess.start(node.name(), directory, launch.variables(), command));
    }

    private void await(Node node, String method, String path, String json, Integer... statuses) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.clientUrl() + path))
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(json))
                .timeout(LIMIT)
                .build();
        Eventually.await(
                method + " " + path + " on " + node.name(),
                LIMIT,
                () -> {
                    running.forEach(ServerProcess::requireAlive);
                    return http.send(request, BodyHandlers.discarding()).statusCode();
                },
                List.of(statuses)::contains);
    }

    private static Set<String> rejectedAt(int port) throws IOException {
        Set<String> rejected = new TreeSet<>();
        for (Map.Entry<String, SSLContext> client : clients.entrySet()) {
            if (!TlsProbe.admits(port, client.getValue())) {
                rejected.add(client.getKey());
            }
        }
        return rejected;
    }

    private static Node node(Installer installer, String name) {
        return new Node(directory, installer.name().toLowerCase(Locale.ROOT) + "-" + name, Ports.free(3));
    }

    private static SSLContext write(String name, Identity identity) throws UnusableTls {
        Path certificate = directory.resolve(name + ".crt");
        Path key = directory.resolve(name + ".key");
        identity.write(certificate, key, true);
        return new TlsFiles(certificate, key, directory.resolve("ca.crt")).context();
    }
}

package io.muster.fleetd;

import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.server.tls.TlsFiles;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An etcd with the v2 API on free ports of this host, whose process can be ended and started again.
final class LocalEtcd implements AutoCloseable {
    private final Path program = Prerequisites.program("etcd", "etcd-server");
    final URI url;
    private final URI peer = address();
    private final List<String> security;
    private final Path directory;
    private Process process;

    LocalEtcd(Path directory) throws IOException {
        this(directory, address(), List.of());
        awaitAnswer();
    }

    /// One that shows a certificate, and lets in only clients that have the same.
    LocalEtcd(Path directory, TlsFiles files) throws IOException {
        this(
                directory,
                URI.create(address().toString().replace("http:", "https:")),
                List.of(
                        "--cert-file=" + files.certificate(),
                        "--key-file=" + files.key(),
                        "--trusted-ca-file=" + files.certificate(),
                        "--client-cert-auth"));
    }

    private LocalEtcd(Path directory, URI url, List<String> security) throws IOException {
        this.directory = directory;
        this.url = url;
        this.security = security;
        this.process = launch();
    }

    KeyspaceClient client() {
        return new KeyspaceClient(List.of(url), Duration.ofSeconds(5), Optional.empty(), HttpClient.newHttpClient());
    }

    void restart() throws IOException {
        process = launch();
        awaitAnswer();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }

    private Process launch() throws IOException {
        List<String> line = new ArrayList<>(List.of(
                program.toString(),
                "--enable-v2=true",
                // A single member cannot lose an election, and wins its first one sooner.
                "--heartbeat-interval=20",
                "--election-timeout=100",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer));
        line.addAll(security);
        return new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start();
    }

    private void awaitAnswer() {
        Eventually.await(
                "etcd answers",
                () -> Probe.get(URI.create(url + "/health")).body().contains("true"));
    }

    private static URI address() {
        return URI.create("http://127.0.0.1:" + Ports.free());
    }
}

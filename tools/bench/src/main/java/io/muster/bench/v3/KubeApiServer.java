package io.muster.bench.v3;

import io.muster.bench.Certificate;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLContext;

/// A `kube-apiserver` on loopback, and an administrator's client for its ConfigMaps.
final class KubeApiServer implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private final int port = Ports.free();
    private final String token = UUID.randomUUID().toString();
    private final HttpClient http;
    private final ServerProcess process;

    KubeApiServer(Path program, List<String> endpoints, List<String> tlsFlags, Path folder) throws IOException {
        Certificate.make(folder);
        try {
            SSLContext tls = new TlsFiles(null, null, List.of(folder.resolve("cert.pem"))).context();
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls)
                    .build();
        } catch (UnusableTls e) {
            throw new IOException(e.line(), e);
        }
        Files.writeString(folder.resolve("tokens.csv"), token + ",bench,1,system:masters\n");
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--etcd-servers=" + String.join(",", endpoints),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=192.0.2.0/24",
                "--cert-dir=.",
                "--tls-cert-file=cert.pem",
                "--tls-private-key-file=key.pem",
                "--service-account-key-file=cert.pem",
                "--service-account-signing-key-file=key.pem",
                "--service-account-issuer=https://127.0.0.1",
                "--token-auth-file=tokens.csv",
                "--authorization-mode=RBAC"));
        command.addAll(tlsFlags);
        process = ServerProcess.start("kube-apiserver", folder, Map.of(), command);
    }

    void awaitReady() {
        Eventually.await("kube-apiserver", LIMIT, () -> {
            process.requireAlive();
            return send(request("/readyz")).statusCode() == 200
                    && send(request("/api/v1/namespaces/default")).statusCode() == 200;
        });
    }

    /// Creates a ConfigMap with 1 KB of random text.
    void create(int number) {
        byte[] value = new byte[512];
        ThreadLocalRandom.current().nextBytes(value);
        String body = "{\"metadata\":{\"name\":\"c" + number + "\"},\"data\":{\"v\":\""
                + HexFormat.of().formatHex(value) + "\"}}";
        try {
            HttpResponse<String> response = send(request(CONFIG_MAPS)
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body)));
            if (response.statusCode() != 201) {
                throw new IllegalStateException("kube-apiserver refused a ConfigMap: " + response.body());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(LIMIT)
                .header("Authorization", "Bearer " + token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        process.kill();
        http.close();
    }
}

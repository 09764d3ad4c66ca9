package io.muster.testing;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/// SeaweedFS on loopback, with one bucket and one user.
public final class S3Server implements AutoCloseable {
    public static final String ACCESS_KEY = "muster";

    private final Path directory;
    private final String secret = UUID.randomUUID().toString();
    private final int port = Ports.free(8);
    private final List<String> command = new ArrayList<>();
    private ServerProcess process;

    /// Starts the server without waiting for it.
    public S3Server(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Path users = Files.writeString(directory.resolve("users.json"), """
            {"identities": [{"name": "muster", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
              "actions": ["Read", "Write", "List"]}]}""".formatted(ACCESS_KEY, secret));
        command.addAll(List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=64",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.localSocket=" + socket(),
                "-s3.config=" + users,
                "-s3.port.iceberg=0"));
        int next = port;
        for (String service : List.of("s3", "filer", "master", "volume")) {
            command.addAll(List.of("-" + service + ".port=" + next, "-" + service + ".port.grpc=" + (next + 1)));
            next += 2;
        }
        process = ServerProcess.start("s3", directory, Map.of(), command);
    }

    /// The value of `--backup-url`.
    public String url(String prefix) {
        return "s3://backups/" + prefix + "?endpoint=http://127.0.0.1:" + port;
    }

    public int port() {
        return port;
    }

    /// The same service on a Unix socket, for containers.
    public Path socket() {
        return directory.resolve("s3.sock");
    }

    public String secret() {
        return secret;
    }

    /// A command line with the variables of a client, which then reads no other source of credentials.
    public List<String> client(String... program) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "-u",
                                "AWS_SESSION_TOKEN",
                                "AWS_ACCESS_KEY_ID=" + ACCESS_KEY,
                                "AWS_SECRET_ACCESS_KEY=" + secret,
                                "AWS_EC2_METADATA_DISABLED=true",
                                "NO_PROXY=127.0.0.1"),
                        Stream.of(program))
                .toList();
    }

    /// Waits until the bucket accepts writes.
    public void awaitReady() {
        Eventually.await("the S3 server", Duration.ofMinutes(2), () -> {
            process.requireAlive();
            try (WireClient filer = new WireClient(URI.create("http://127.0.0.1:" + (port + 2)));
                    WireClient s3 = new WireClient(URI.create("http://127.0.0.1:" + port))) {
                return filer.exchange("PUT", "/buckets/backups/ready", "yes")
                                        .head()
                                        .status()
                                == 201
                        && s3.exchange("GET", "/backups").head().status() == 403;
            } catch (IOException e) {
                return false;
            }
        });
    }

    public void stop() {
        process.kill();
    }

    /// Starts the server again after [#stop].
    public void restart() {
        process = ServerProcess.start("s3", directory, Map.of(), command);
        awaitReady();
    }

    @Override
    public void close() {
        stop();
    }
}

package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The commands of etcd's guide to discovery since 3.6, as printed there, with Debian's etcdctl.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
class DiscoveryByTokenIT {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Map<String, String> API = Map.of("ETCDCTL_API", "3");

    private final String url = "http://127.0.0.1:" + Ports.free(1);
    private final String token = UUID.randomUUID().toString();
    private Path directory;
    private Path etcdctl;
    private ServerProcess server;

    @BeforeAll
    void start(@TempDir Path folder) {
        directory = folder;
        etcdctl = Prerequisites.program("etcdctl", "etcd-client");
        server = ServerProcess.start(
                "discovery",
                directory,
                Map.of(),
                List.of(
                        Image.current().program("discovery-server").toString(),
                        "--addr",
                        url.substring("http://".length()),
                        "--data-dir",
                        directory.resolve("data").toString()));
        V2Client client = new V2Client(url);
        Eventually.await("the server", LIMIT, () -> client.get("/health").ok());
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void guideWorksAsPrinted() {
        String members = "/_etcd/registry/" + token + "/members";
        String size = "/_etcd/registry/" + token + "/_config/size";
        assertEquals("OK\n", ok("put", size, "3"));
        assertEquals(size + "\n3\n", ok("get", size));

        try (ServerProcess watch = ServerProcess.start(
                "watch",
                directory,
                API,
                List.of(etcdctl.toString(), "--endpoints=" + url, "watch", members, "--prefix", "--rev=1"))) {
            assertEquals("OK\n", ok("put", members + "/8e9e05c52164694d", "infra0=http://10.0.0.1:2380"));

            String event = "PUT\n" + members + "/8e9e05c52164694d\ninfra0=http://10.0.0.1:2380\n";
            Eventually.await("the event", LIMIT, () -> watch.output().equals(event));
        }
        assertEquals(members + "/8e9e05c52164694d\ninfra0=http://10.0.0.1:2380\n", ok("get", members, "--prefix"));
    }

    @Test
    void mistakeIsToldInOneLine() {
        Command refused = run("put", "/_etcd/registry/" + UUID.randomUUID() + "/_config/size", "three");

        assertEquals(1, refused.exitCode());
        assertTrue(refused.errors().contains("\"three\""), refused.errors());
    }

    @Test
    void healthIsSeenByEtcdctl() {
        Command health = run("endpoint", "health");

        assertEquals(0, health.exitCode(), health.errors());
        assertTrue((health.output() + health.errors()).contains("is healthy"), health.output() + health.errors());
    }

    private String ok(String... arguments) {
        Command done = run(arguments);
        assertEquals(0, done.exitCode(), done.errors());
        return done.output();
    }

    private Command run(String... arguments) {
        return Command.run(
                directory,
                API,
                Stream.concat(
                                Stream.of(
                                        etcdctl.toString(),
                                        "--endpoints=" + url,
                                        "--dial-timeout=30s",
                                        "--command-timeout=30s"),
                                Arrays.stream(arguments))
                        .toList());
    }
}

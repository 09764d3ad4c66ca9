package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cache that an installation generates, in a copy of the distribution.
@Tag("load")
class AotCacheIT {
    @TempDir
    private Path directory;

    @BeforeEach
    void install() {
        Command copy = Command.run(directory, "cp", "-a", Image.current().home() + "/.", home().toString());
        assertEquals(0, copy.exitCode(), copy.errors());
    }

    @Test
    void generatedCacheServesAClusterAndDamageDoesNoHarm() throws IOException {
        Path real = directory.resolve("real member");
        Files.writeString(cache(), "a damaged cache");
        Command generated = Command.run(
                directory,
                Map.of("ETCD_WAL_DIR", real.toString(), "MUSTER_JAVA_OPTS", "-Xshare:off"),
                List.of(home().resolve("launch/generate-cache").toString()),
                Duration.ofMinutes(10));
        assertEquals(0, generated.exitCode(), generated.errors());
        assertFalse(Files.exists(real));

        // In this mode, a JVM whose cache does not fit refuses to start.
        String options = "MUSTER_JAVA_OPTS=-Xmx64m -XX:AOTMode=on -XX:AOTCache=" + cache();
        try (StaticCluster cluster = StaticCluster.start(List.of("env", options, etcd()), directory.resolve("c"), 3)) {
            assertTrue(cluster.client(0)
                    .postJson("/v3/kv/put", "{\"key\":\"YQ==\"}")
                    .ok());
            assertTrue(cluster.client(1)
                    .postJson("/v3/kv/range", "{\"key\":\"YQ==\"}")
                    .json()
                    .has("kvs"));
        }

        try (FileChannel file = FileChannel.open(cache(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1 << 20), file.size() * 2 / 5);
        }
        try (StaticCluster cluster = StaticCluster.start(List.of(etcd()), directory.resolve("damaged"), 1)) {
            assertTrue(cluster.client(0)
                    .postJson("/v3/kv/put", "{\"key\":\"YQ==\"}")
                    .ok());
        }
    }

    private Path cache() throws IOException {
        String build = Files.readString(home().resolve("cds/build-id")).strip();
        return home().toRealPath().resolve("cds/member-" + build + ".aot");
    }

    private String etcd() {
        return home().resolve("bin/etcd").toString();
    }

    private Path home() {
        return directory.resolve("muster");
    }
}

package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.DefragmentRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that serves only v3, and one of whose RocksDB files is damaged.
@Tag("ci")
class DamagedStoreIT {
    @Test
    void snapshotIsCutOffAndTheMemberReportsTheDamage(@TempDir Path data) throws Exception {
        List<String> server = List.of(Image.current().program("etcd").toString(), "--enable-v2=false");
        try (StaticCluster cluster = StaticCluster.start(server, data, 1);
                V3Channel channel = V3Channel.plain(cluster.clientUrl(0), Duration.ofMinutes(1))) {
            assertEquals(404, cluster.client(0).get("/v2/snapshot").status(), "without v3 data it is only v2's");
            fill(channel);
            String[] download = {"curl", "-sf", "-o", "saved.db", cluster.clientUrl(0) + "/v2/snapshot"};
            assertEquals(0, Command.run(data, download).exitCode());
            assertTrue(Files.size(data.resolve("saved.db")) > 3_000_000);

            cluster.process(0).stop(Duration.ofMinutes(1));
            damageLargestFile(data.resolve("member0/member/v3"));
            cluster.restart(0);
            Eventually.await(
                    "a leader",
                    () -> cluster.client(0).get("/health?exclude=CORRUPT").ok());

            assertEquals(18, Command.run(data, download).exitCode(), "curl's code for a partial transfer");
            try (V3Channel again = V3Channel.plain(cluster.clientUrl(0), Duration.ofMinutes(1))) {
                var all = RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"));
                assertInstanceOf(
                        V3Channel.Reply.Status.class, again.call(all.build()).join());
            }
            assertEquals(503, cluster.client(0).get("/health").status());
            assertTrue(
                    cluster.process(0).output().contains("etcdctl recover --salvage"),
                    cluster.process(0).output());
        }
    }

    private static void fill(V3Channel channel) {
        Random random = new Random(1);
        for (int i = 0; i < 30; i++) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            var put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + i))
                    .setValue(ByteString.copyFrom(value));
            assertInstanceOf(
                    V3Channel.Reply.Response.class, channel.call(put.build()).join());
        }
        assertInstanceOf(
                V3Channel.Reply.Response.class,
                channel.call(DefragmentRequest.getDefaultInstance()).join());
    }

    private static void damageLargestFile(Path store) throws IOException {
        try (var files = Files.walk(store)) {
            Path largest = files.filter(file -> file.toString().endsWith(".blob"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(largest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(largest, bytes);
        }
    }
}

package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes above the budget for request bodies, on members with a heap of 256 MB.
@Tag("load")
class LargeRequestIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void leaderAndFollowerServeThemOnBothTransports(@TempDir Path directory) throws IOException {
        ByteString value = ByteString.copyFromUtf8("0123456789".repeat(2_000_000));
        List<String> server = List.of(Image.current().program("etcd").toString(), "--max-request-bytes=104857600");
        try (StaticCluster cluster = StaticCluster.start(WorkloadCluster.command(server), directory, 3)) {
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            for (int member : List.of(leader, follower)) {
                String url = cluster.clientUrl(member);
                Calls.awaitServing(cluster.process(member), url);
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("grpc" + member))
                        .setValue(value)
                        .build();
                String json = "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(base64(ByteString.copyFromUtf8("json" + member)), base64(value));
                // On a busy machine, such a write can exceed the request timeout.
                Eventually.await("a gRPC put", LIMIT, () -> Calls.call(url, put, PutResponse.class)
                        .hasHeader());
                Eventually.await(
                        "a gateway put",
                        LIMIT,
                        () -> cluster.client(member)
                                        .postJson("/v3/kv/put", json)
                                        .status()
                                == 200);
            }
            IntStream.range(0, 3).forEach(member -> cluster.process(member).requireAlive());

            List<Boolean> intact = new ArrayList<>();
            RangeReader.range(
                    cluster.clientUrl(follower),
                    range("a", "z"),
                    found -> intact.add(found.getValue().equals(value)));
            assertEquals(List.of(true, true, true, true), intact);
        }
    }

    private static RangeRequest range(String start, String end) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(start))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}

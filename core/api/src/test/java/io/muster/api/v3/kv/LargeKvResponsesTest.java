package io.muster.api.v3.kv;

import static io.muster.api.v3.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.api.v3.V3Cluster;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DefragmentRequest;
import io.muster.grpc.v3.DefragmentResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RangeStreamResponse;
import io.muster.member.TestCluster;
import io.muster.mvcc.api.V3Error;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeKvResponsesTest {
    private static final int KEYS = 12;
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).build();

    @TempDir
    Path root;

    private V3Cluster cluster;
    private TestClient client;

    @BeforeEach
    void start() {
        cluster = V3Cluster.start(root, 1);
        client = cluster.client(cluster.members().awaitLeader());
    }

    @AfterEach
    void noViewStaysOpen() {
        try {
            long id = cluster.members().awaitLeader();
            TestCluster.eventually(
                    "the end of all views",
                    () -> cluster.members().gauge(id, "etcd_mvcc_db_open_read_transactions") == 0);
        } finally {
            cluster.close();
        }
    }

    @Test
    void rangeStreamWaitsForItsClientAndKeepsItsRevision() {
        RangeResponse expected = fill();
        try (var stream = open()) {
            stream.setReady(false);
            stream.request(ALL);
            RangeResponse first = stream.next().getRangeResponse();
            assertFalse(first.hasHeader());

            DeleteRangeResponse deleted = client.call(
                    DeleteRangeRequest.newBuilder()
                            .setKey(ALL.getKey())
                            .setRangeEnd(ALL.getRangeEnd())
                            .setPrevKv(true)
                            .build(),
                    DeleteRangeResponse.class);
            assertEquals(expected.getKvsList(), deleted.getPrevKvsList());
            client.call(
                    CompactionRequest.newBuilder()
                            .setRevision(client.put("k", ""))
                            .setPhysical(true)
                            .build(),
                    CompactionResponse.class);
            assertEquals(List.of(), stream.drain());

            stream.setReady(true);
            assertEquals(Optional.empty(), stream.awaitEnd());
            RangeResponse.Builder merged = first.toBuilder();
            stream.drain().forEach(chunk -> merged.mergeFrom(chunk.getRangeResponse()));
            assertEquals(expected, merged.build());
        }
    }

    @Test
    void unreadRangeStreamDoesNotHoldUpADefragmentation() {
        fill();
        try (var stream = open()) {
            stream.setReady(false);
            stream.request(ALL);
            assertTrue(stream.next().getRangeResponse().getKvsCount() < KEYS);
            client.put("later", "");
            client.call(DefragmentRequest.getDefaultInstance(), DefragmentResponse.class);
        }
    }

    @Test
    void emptyRangeAndCountAreOneMessage() {
        fill();
        for (RangeRequest request : List.of(
                ALL.toBuilder().setCountOnly(true).build(),
                ALL.toBuilder().clearRangeEnd().build())) {
            try (var stream = open()) {
                stream.request(request);
                assertEquals(Optional.empty(), stream.awaitEnd());
                assertEquals(
                        List.of(client.call(request, RangeResponse.class)),
                        stream.drain().stream()
                                .map(RangeStreamResponse::getRangeResponse)
                                .toList());
            }
        }
    }

    @Test
    void rangeStreamRefusesWhatEtcdRefuses() {
        V3Error order = new V3Error(V3Error.Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
        assertEquals(order, error(ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND)));
        assertEquals(order, error(ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.MOD)));
        assertEquals(
                new V3Error(V3Error.Code.UNIMPLEMENTED, "RangeStream does not support revision filters"),
                error(ALL.toBuilder().setMaxCreateRevision(1)));
        assertEquals(V3Error.KEY_NOT_PROVIDED, error(ALL.toBuilder().clearKey().setMinModRevision(1)));
        assertEquals(V3Error.FUTURE_REVISION, error(ALL.toBuilder().setRevision(99)));
    }

    @Test
    void leaseListsKeysOfSeveralParts() {
        long lease = client.grant(600);
        var keys = IntStream.range(0, 4).mapToObj(i -> i + "k".repeat(100_000)).toList();
        keys.forEach(key -> client.put(key, "", lease));
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
        assertEquals(
                keys.stream().map(TestClient::bytes).toList(),
                client.call(request, LeaseTimeToLiveResponse.class).getKeysList());
    }

    private RangeResponse fill() {
        for (int i = 0; i < KEYS; i++) {
            client.put("k" + i, String.valueOf(i % 10).repeat(300_000));
        }
        return client.call(ALL, RangeResponse.class);
    }

    private TestStream<RangeRequest, RangeStreamResponse> open() {
        return client.open(RangeRequest.class, RangeStreamResponse.class);
    }

    private V3Error error(RangeRequest.Builder request) {
        try (var stream = open()) {
            stream.request(request.build());
            return stream.awaitEnd().orElseThrow();
        }
    }
}

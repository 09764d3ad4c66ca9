package io.muster.api.v3.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.api.v3.V3Cluster;
import io.muster.grpc.v3.SnapshotRequest;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.offline.BoltSnapshot;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SnapshotStreamTest {
    @TempDir
    private Path root;

    @Test
    void aSnapshotHasBothKeyspacesAlsoWithoutAQuorum() throws IOException {
        try (V3Cluster cluster = V3Cluster.start(root, 2)) {
            long leader = cluster.members().awaitLeader();
            TestClient follower = cluster.client(3 - leader);
            long revision = cluster.client(leader).put("a", "v".repeat(100_000));
            cluster.members().set(leader, "/v2", "w".repeat(150_000));
            assertSnapshotHas(revision, follower);

            cluster.stop(leader);
            Eventually.await(
                    "no leader",
                    () -> cluster.members().member(3 - leader).status().leaderId() == 0);
            assertSnapshotHas(revision, follower);
        }
    }

    @Test
    void streamsWaitForTheirClientsAndFreeTheirPlacesWhenTheyEnd() {
        try (V3Cluster cluster = V3Cluster.start(root, 1)) {
            cluster.client(1).put("a", "1");
            List<TestStream<SnapshotRequest, SnapshotResponse>> stalled = new ArrayList<>();
            for (int i = 0; i <= SnapshotStream.MAX_STREAMS; i++) {
                stalled.add(cluster.client(1).open(SnapshotRequest.class, SnapshotResponse.class));
                stalled.getLast().setReady(false);
                stalled.getLast().request(SnapshotRequest.getDefaultInstance());
            }
            Eventually.await("one refusal", () -> stalled.stream().anyMatch(TestStream::hasEnded));
            var refused =
                    stalled.stream().filter(TestStream::hasEnded).findFirst().orElseThrow();
            assertEquals(
                    V3Error.Code.RESOURCE_EXHAUSTED,
                    refused.awaitEnd().orElseThrow().code());
            stalled.remove(refused);

            var resumed = stalled.removeFirst();
            assertEquals(List.of(), resumed.drain());
            resumed.setReady(true);
            assertEquals(Optional.empty(), resumed.awaitEnd());
            assertFalse(resumed.drain().isEmpty());

            stalled.forEach(TestStream::close);
            Eventually.await("the end of their threads", () -> stalled.stream().allMatch(TestStream::hasEnded));
            Eventually.await("a free place", () -> request(cluster.client(1)).nextOrError() instanceof Result.Ok);
        }
    }

    private void assertSnapshotHas(long revision, TestClient client) throws IOException {
        var stream = request(client);
        assertEquals(Optional.empty(), stream.awaitEnd());
        List<SnapshotResponse> responses = stream.drain();
        Path file = root.resolve("snapshot.db");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (SnapshotResponse response : responses) {
                response.getBlob().writeTo(out);
            }
        }
        SnapshotResponse first = responses.getFirst();
        assertEquals(Files.size(file) - 32, first.getBlob().size() + first.getRemainingBytes());
        assertEquals(32, responses.getLast().getBlob().size());
        assertEquals(BoltSnapshot.Checksum.VALID, BoltSnapshot.checksum(file, (_, _, _) -> {}));
        try (BoltSnapshot snapshot = BoltSnapshot.open(file, (_, _, _) -> {})) {
            assertEquals(revision, snapshot.status().revision());
            assertTrue(SnapshotFile.read(snapshot.v2()).image().root().weight() > 150_000);
        }
    }

    private static TestStream<SnapshotRequest, SnapshotResponse> request(TestClient client) {
        var stream = client.open(SnapshotRequest.class, SnapshotResponse.class);
        stream.request(SnapshotRequest.getDefaultInstance());
        return stream;
    }
}

package io.muster.api.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.V3Error;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class V3RuntimeTest {
    @Test
    void leaseExpiresAndHistoryIsCompactedAfterARestartWithoutAnyClient(@TempDir Path root) throws Exception {
        V3Settings settings = ServerConfig.parse(List.of("--auto-compaction-retention=200ms"), Map.of())
                .v3();
        try (var cluster = new V3Cluster(TestCluster.startStable(root, 1), settings)) {
            TestClient client = cluster.client(1);
            // Opening the store takes a while, which the lease must not pay for.
            client.put("first", "1");
            long revision = client.put("leased", "1", client.grant(3));
            cluster.stop(1);

            cluster.startMember(1);

            TestCluster.eventually(
                    "the expiry and its compaction",
                    () -> cluster.members().member(1).v3().state().compactRevision() == revision + 1);
            assertEquals(Optional.empty(), cluster.client(1).get("leased"));
        }
    }

    @Test
    void flagsLimitRequests(@TempDir Path root) throws Exception {
        V3Settings settings = ServerConfig.parse(List.of("--max-request-bytes=1000", "--max-txn-ops=1"), Map.of())
                .v3();
        try (var cluster = new V3Cluster(TestCluster.startStable(root, 1), settings)) {
            TestClient client = cluster.client(1);
            var put =
                    PutRequest.newBuilder().setKey(TestClient.bytes("a")).setValue(TestClient.bytes("x".repeat(1000)));
            var read = RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(put.getKey()));

            assertEquals(V3Error.REQUEST_TOO_LARGE, client.error(put.build()));
            assertEquals(
                    V3Error.TOO_MANY_OPS,
                    client.error(TxnRequest.newBuilder()
                            .addSuccess(read)
                            .addSuccess(read)
                            .build()));
            assertEquals(2, client.put("a", "x".repeat(900)));
        }
    }
}

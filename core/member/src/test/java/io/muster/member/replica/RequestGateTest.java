package io.muster.member.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.common.cluster.Feature;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.member.Member;
import io.muster.member.TestCluster;
import io.muster.mvcc.api.Result;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RequestGateTest {
    // Longer than the time after which a keepalive is relayed.
    private static final long OVERDUE_NANOS = Duration.ofMillis(500).toNanos();

    @Test
    void aHeldKeepAliveIsNotAcknowledgedFromTheTimers(@TempDir Path root) throws Exception {
        try (TestCluster cluster = TestCluster.start(root, 1, 50)) {
            Member member = cluster.member(1);
            Eventually.await("v3", () -> Feature.V3_API.isIn(member.cluster().version()));
            var passes = new CompletableFuture<Boolean>();
            member.guardWith(() -> Optional.of(passes));
            V3Command.Builder command = V3Command.newBuilder();
            command.getLeaseBuilder().getKeepAliveBuilder().setID(1);

            var renewal = member.v3().propose(command.build());
            long began = System.nanoTime();
            Eventually.await("the keepalive to be overdue", () -> {
                boolean overdue = System.nanoTime() - began > OVERDUE_NANOS;
                member.v3().relayKeepAlives((_, then) -> then.accept(LeaseKeepAliveResponse.getDefaultInstance()));
                return overdue;
            });

            assertFalse(renewal.isDone());
            passes.complete(false);
            assertFalse(TestCluster.await(renewal) instanceof Result.Ok);
        }
    }
}

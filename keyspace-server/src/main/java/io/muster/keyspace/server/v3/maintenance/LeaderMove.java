package io.muster.keyspace.server.v3.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.grpc.v3.MoveLeaderResponse;
import io.muster.keyspace.server.v3.call.V3Context;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// `MoveLeader`. It succeeds only once this member follows the target.
record LeaderMove(V3Context context, long target) {
    private static final V3Error FAILED =
            new V3Error(V3Error.Code.UNAVAILABLE, "etcdserver: request timed out, leader transfer took too long");
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(7);

    CompletableFuture<Result<MoveLeaderResponse>> start() {
        if (!context.isLeader()) {
            return completedFuture(V3Error.NOT_LEADER.result());
        }
        if (context.member().members().stream().noneMatch(member -> member.id() == target && !member.learner())) {
            return completedFuture(V3Error.BAD_LEADER_TRANSFEREE.result());
        }
        var result = new CompletableFuture<Result<MoveLeaderResponse>>();
        CompletableFuture<Boolean> attempt = target == context.member().id()
                ? completedFuture(true)
                : context.member().handOver(target);
        var _ = attempt.thenRun(() -> awaitLeader(result, context.scheduler().nanoTime() + PATIENCE_NANOS));
        return result;
    }

    // The engine reports the end of its term, not the result of the election.
    private void awaitLeader(CompletableFuture<Result<MoveLeaderResponse>> result, long deadline) {
        long leader = context.member().status().leaderId();
        if (leader == target) {
            result.complete(Result.of(MoveLeaderResponse.getDefaultInstance()));
        } else if (leader != 0 || context.scheduler().nanoTime() - deadline > 0) {
            result.complete(FAILED.result());
        } else {
            context.scheduler().after(PAUSE_NANOS, () -> awaitLeader(result, deadline));
        }
    }
}

package io.muster.api.v3.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.api.v3.call.V3Context;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.v3.MoveLeaderResponse;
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
        long term = context.member().status().term();
        CompletableFuture<Boolean> attempt = target == context.member().id()
                ? completedFuture(true)
                : context.member().handOver(target);
        var _ = attempt.thenAccept(
                begun -> awaitLeader(result, term, context.scheduler().nanoTime() + (begun ? PATIENCE_NANOS : 0)));
        return result;
    }

    // The engine reports success before it has left its term, and so before the election.
    private void awaitLeader(CompletableFuture<Result<MoveLeaderResponse>> result, long term, long deadline) {
        RaftStatus status = context.member().status();
        if (status.leaderId() == target) {
            result.complete(Result.of(MoveLeaderResponse.getDefaultInstance()));
        } else if ((status.leaderId() != 0 && status.term() > term)
                || context.scheduler().nanoTime() - deadline >= 0) {
            result.complete(FAILED.result());
        } else {
            context.scheduler().after(PAUSE_NANOS, () -> awaitLeader(result, term, deadline));
        }
    }
}

package io.muster.api.v3.kv;

import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Service;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the history on the leader, as `--auto-compaction-mode` and `--auto-compaction-retention` say. Every member
/// notes revisions, so that a change of leader does not postpone compaction.
public final class AutoCompactor implements V3Service {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private final V3Context context;
    private final CompactionSchedule schedule;
    private final JobStatus status;
    private volatile boolean underWay;

    public AutoCompactor(V3Context context) {
        this.context = context;
        this.status = context.job(BackgroundJob.COMPACTION);
        this.schedule = new CompactionSchedule(
                context.settings().autoCompaction(), context.scheduler().nanoTime());
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of();
    }

    @Override
    public void tick() {
        MvccState state = context.log().state();
        long target = schedule.target(context.scheduler().nanoTime(), state.revision());
        if (target <= Math.max(1, state.compactRevision()) || !context.isLeader()) {
            status.succeeded();
            return;
        }
        if (underWay) {
            return;
        }
        underWay = true;
        var request = CompactionRequest.newBuilder().setRevision(target);
        var _ = context.propose(V3Command.newBuilder().setCompact(request), V3Context.MEMBER, CompactionResponse.class)
                .thenAccept(result -> {
                    if (result instanceof Result.Failed<CompactionResponse> failed
                            && !failed.error().equals(V3Error.COMPACTED)) {
                        LOG.warn(
                                "automatic compaction failed; retrying revision={} error={}",
                                target,
                                failed.error().text());
                        status.failed(
                                "automatic compaction fails: " + failed.error().text(),
                                "remove that cause; the leader keeps trying");
                        context.scheduler().after(RETRY_PAUSE.toNanos(), () -> underWay = false);
                    } else {
                        LOG.info("compacted the v3 history revision={}", target);
                        status.succeeded();
                        underWay = false;
                    }
                });
    }
}

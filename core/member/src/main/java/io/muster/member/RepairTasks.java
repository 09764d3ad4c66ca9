package io.muster.member;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.consensus.FrameKind;
import io.muster.host.process.ProcessMeters;
import io.muster.keyspace.condition.JobStatus;
import io.muster.member.apply.V3Replica;
import io.muster.member.cluster.FirstStartVerdict;
import io.muster.member.repair.FileScan;
import io.muster.member.repair.FirstStart;
import io.muster.member.repair.LogOffer;
import io.muster.member.repair.RepairArbiter;
import io.muster.member.repair.RepairContext;
import io.muster.member.repair.RepairFrame;
import io.muster.member.repair.RepairRequests;
import io.muster.storage.Storage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongPredicate;

/// A running member's tasks for damaged or missing data: its own checks and requests, and its responses to
/// other members.
final class RepairTasks {
    final RepairArbiter grants;
    final FirstStart firstStart;

    private final RepairContext context;
    private final RepairRequests requests;
    private final FileScan scan;

    /// @param scanPause the least pause between two checks of the files
    /// @param started whether another member's state lists a member as started
    RepairTasks(
            RepairContext context,
            Storage storage,
            V3Replica v3,
            Duration scanPause,
            LongPredicate started,
            JobStatus scans,
            MeterRegistry meters) {
        this.firstStart = new FirstStart(
                context,
                id -> started.test(id)
                        || (id == context.self() && storage.damage().hasOld()));
        this.context = context;
        this.grants = new RepairArbiter(context);
        this.requests = new RepairRequests(context, grants);
        this.scan = new FileScan(
                new FileScan.Setup(
                        storage,
                        v3::verify,
                        context.damage(),
                        context.engine()::renewSnapshot,
                        scanPause,
                        scans,
                        context.scheduler()),
                context.engine()::halt);
        ProcessMeters.gauge(
                "muster_data_damaged",
                "1 while this member runs with a damaged file.",
                () -> context.damage().finding().isEmpty() ? 0 : 1,
                meters);
    }

    void start() {
        scan.start();
    }

    /// For the engine's thread.
    void tick() {
        requests.tick();
        firstStart.tick();
    }

    /// May be called from any thread.
    void received(long from, RepairFrame frame) {
        context.engine().execute(() -> {
            if (frame.consent()) {
                requests.answered(frame);
            } else {
                grants.asked(from, frame);
            }
        });
    }

    /// May be called from any thread.
    void received(long from, LogOffer offer) {
        context.engine().execute(() -> grants.offered(from, offer));
    }

    /// May be called from any thread.
    void receivedFirstStart(long from, byte kind, ByteBuffer frame) {
        long number = frame.getLong();
        if (kind == FrameKind.FIRST_START) {
            context.engine().execute(() -> firstStart.stated(from, number));
        } else {
            FirstStartVerdict verdict = FirstStartVerdict.of(frame.get());
            context.engine().execute(() -> firstStart.responded(from, number, verdict));
        }
    }

    void close() {
        scan.close();
    }
}

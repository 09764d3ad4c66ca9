package io.muster.api.v3.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.micrometer.core.instrument.Timer;
import io.muster.api.Dialect;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Policy;
import io.muster.api.v3.call.V3Service;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmResponse;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.DefragmentRequest;
import io.muster.grpc.v3.DefragmentResponse;
import io.muster.grpc.v3.DowngradeInfo;
import io.muster.grpc.v3.DowngradeRequest;
import io.muster.grpc.v3.DowngradeResponse;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.HashRequest;
import io.muster.grpc.v3.HashResponse;
import io.muster.grpc.v3.MoveLeaderRequest;
import io.muster.grpc.v3.MoveLeaderResponse;
import io.muster.grpc.v3.SnapshotRequest;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.host.process.DurationHistogram;
import io.muster.member.MemberStatus;
import io.muster.member.health.DiskReport;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// `etcdserverpb.Maintenance`.
public final class V3MaintenanceService implements V3Service {
    private static final String SERVICE = "etcdserverpb.Maintenance/";
    private static final V3Error NO_DOWNGRADE = new V3Error(
            V3Error.Code.UNIMPLEMENTED,
            "etcdserver: Muster's cluster version cannot be lowered; to keep a rollback possible, set"
                    + " --max-cluster-version before an upgrade");

    private final V3Context context;
    private final V3Policy policy;
    private final Semaphore snapshots = new Semaphore(SnapshotStream.MAX_STREAMS);
    private final StoreSizes sizes;
    private final Timer defragmentations;
    private final Timer snapshotTimes;

    public V3MaintenanceService(V3Context context, V3Policy policy) {
        this.policy = policy;
        this.context = context;
        this.sizes = new StoreSizes(context);
        sizes.bindTo(context.meters());
        this.snapshotTimes = DurationHistogram.histogram(
                        "etcd_disk_backend_snapshot_duration",
                        "Time to send a snapshot to a client.",
                        Duration.ofMillis(10),
                        17)
                .register(context.meters());
        new V3StoreMeters(context.log()).bindTo(context.meters());
        this.defragmentations = DurationHistogram.histogram(
                        "etcd_disk_backend_defrag_duration",
                        "Duration of defragmentations.",
                        Duration.ofMillis(100),
                        13)
                .register(context.meters());
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        SERVICE + "Status",
                        StatusRequest.getDefaultInstance(),
                        StatusResponse.getDefaultInstance(),
                        Requires.USER,
                        (_, _) -> completedFuture(Result.of(status()))),
                V3Method.unary(
                        SERVICE + "Alarm",
                        AlarmRequest.getDefaultInstance(),
                        AlarmResponse.getDefaultInstance(),
                        // The store requires root for changes.
                        Requires.USER,
                        this::alarm),
                V3Method.unary(
                        SERVICE + "Defragment",
                        DefragmentRequest.getDefaultInstance(),
                        DefragmentResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (_, _) -> defragment()),
                V3Method.unary(
                        SERVICE + "Hash",
                        HashRequest.getDefaultInstance(),
                        HashResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (_, call) -> hash(call)),
                V3Method.unary(
                        SERVICE + "HashKV",
                        HashKVRequest.getDefaultInstance(),
                        HashKVResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, call) -> hashKv(request.getRevision(), call)),
                V3Method.unary(
                        SERVICE + "MoveLeader",
                        MoveLeaderRequest.getDefaultInstance(),
                        MoveLeaderResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, _) -> new LeaderMove(context, request.getTargetID()).start()),
                V3Method.unary(
                        SERVICE + "Downgrade",
                        DowngradeRequest.getDefaultInstance(),
                        DowngradeResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (_, _) -> completedFuture(NO_DOWNGRADE.result())),
                new V3Method.Streaming<>(
                        SERVICE + "Snapshot",
                        SnapshotRequest.getDefaultInstance(),
                        SnapshotResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (responses, call) -> new SnapshotStream(
                                context, policy.origin(), snapshots, snapshotTimes, responses, call)));
    }

    private StatusResponse status() {
        MemberStatus member = context.member();
        RaftStatus raft = member.status();
        MvccState state = context.log().state();
        long inUse = sizes.inUse();
        Dialect version = policy.version();
        StatusResponse.Builder status = StatusResponse.newBuilder();
        if (version.isAtLeast(Dialect.V3_6)) {
            status.setStorageVersion(version.clusterVersion()).setDowngradeInfo(DowngradeInfo.getDefaultInstance());
        }
        return status.setHeader(context.header(state.revision()))
                .setVersion(version.serverVersion())
                .setDbSize(Math.max(sizes.total(), inUse))
                .setDbSizeInUse(inUse)
                .setDbSizeQuota(isEtcd34() ? 0 : context.settings().quotaBytes())
                .setLeader(raft.leaderId())
                .setRaftIndex(Math.max(member.progress().committed(), raft.index()))
                .setRaftTerm(raft.term())
                .setRaftAppliedIndex(raft.index())
                .setIsLearner(member.isLearner())
                .addAllErrors(errors(raft, state))
                .build();
    }

    private List<String> errors(RaftStatus raft, MvccState state) {
        List<String> errors = new ArrayList<>();
        if (raft.leaderId() == 0) {
            errors.add(V3Error.NO_LEADER.text());
        }
        // Go's text form of the message, which operators' scripts search for.
        for (AlarmMember alarm : state.alarms()) {
            String member =
                    alarm.getMemberID() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " ";
            errors.add(member + "alarm:" + alarm.getAlarm() + " ");
        }
        DiskReport disk = context.member().disk();
        if (disk.refusal() != null || !disk.damage().isEmpty()) {
            errors.add(disk.trouble());
        }
        String divergence = context.member().divergence().trouble();
        if (!divergence.isEmpty()) {
            errors.add(divergence);
        }
        return errors;
    }

    private CompletableFuture<Result<AlarmResponse>> alarm(AlarmRequest request, V3Call call) {
        // Listing writes nothing, so it works while the disk is full.
        CompletableFuture<Result<AlarmResponse>> response = request.getAction() == AlarmRequest.AlarmAction.GET
                ? context.read(call.identity(), true, view -> Result.of(alarms(view.state(), request.getAlarm())))
                : changeAlarm(request, call);
        return response.thenApply(result -> result.map(alarms -> isEtcd34()
                ? alarms.toBuilder().clearHeader().build()
                : alarms.toBuilder().setHeader(context.header()).build()));
    }

    private CompletableFuture<Result<AlarmResponse>> changeAlarm(AlarmRequest request, V3Call call) {
        if (request.getAction() != AlarmRequest.AlarmAction.ACTIVATE || request.getAlarm() != AlarmType.NONE) {
            return context.propose(V3Command.newBuilder().setAlarm(request), call.identity(), AlarmResponse.class);
        }
        // Kept out of the log, because the store ignores it only from cluster version 4 on.
        return context.log()
                .linearize()
                .thenApply(ready -> ready.flatMap(_ -> {
                    V3Error denied = context.check(call.identity(), Requires.ROOT);
                    return denied == null ? Result.of(AlarmResponse.getDefaultInstance()) : denied.result();
                }));
    }

    private static AlarmResponse alarms(MvccState state, AlarmType type) {
        return AlarmResponse.newBuilder()
                .addAllAlarms(state.alarms().stream()
                        .filter(alarm -> type == AlarmType.NONE || alarm.getAlarm() == type)
                        .toList())
                .build();
    }

    private CompletableFuture<Result<DefragmentResponse>> defragment() {
        long start = context.scheduler().nanoTime();
        return context.log().defragment().thenApply(result -> {
            defragmentations.record(context.scheduler().nanoTime() - start, TimeUnit.NANOSECONDS);
            return result.map(_ -> DefragmentResponse.getDefaultInstance());
        });
    }

    private CompletableFuture<Result<HashResponse>> hash(V3Call call) {
        return context.read(
                call.identity(),
                false,
                view -> Result.of(HashResponse.newBuilder()
                        .setHeader(context.header(view.state().revision()))
                        .setHash(view.hash())
                        .build()));
    }

    private CompletableFuture<Result<HashKVResponse>> hashKv(long revision, V3Call call) {
        return context.read(
                call.identity(), false, view -> view.hashKv(revision).map(hash -> hash.toBuilder()
                        .setHeader(context.header(view.state().revision()))
                        .setHashRevision(isEtcd34() ? 0 : hash.getHashRevision())
                        .build()));
    }

    // Its responses lack later fields, which clients of the JSON gateway would see.
    private boolean isEtcd34() {
        return policy.version() == Dialect.V3_4;
    }
}

package io.muster.member.apply;

import com.google.protobuf.Message;
import io.muster.common.cluster.Feature;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Failure;
import io.muster.keyspace.V3Outcome;
import io.muster.keyspace.access.Access;
import io.muster.member.queue.RaftFailures;
import io.muster.member.v3.V3Damage;
import io.muster.member.v3.V3Failures;
import io.muster.member.v3.V3Log;
import io.muster.member.v3.V3Written;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.DamagedStoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The v3 requests of a member's clients. Commands share the batches of v2, and linearizable reads share its requests
/// for the leader's commit index. Both then wait for the [V3Applier].
public final class ReplicatedV3 implements V3Log {
    private static final long VERSION_POLL_NANOS = Duration.ofMillis(20).toNanos();

    private final V3Replica.Setup setup;
    private final Scheduler scheduler;
    private final V3Applier applier;
    public final KeepAliveRelay relay;
    public final TtlCalls ttlCalls;
    private volatile boolean caughtUp;

    ReplicatedV3(V3Replica.Setup setup, V3Applier applier) {
        this.setup = setup;
        this.scheduler = setup.machine().scheduler();
        this.applier = applier;
        this.relay = new KeepAliveRelay(
                setup.self(),
                setup.outbox(),
                setup.engine()::group,
                this::stall,
                () -> setup.engine().slowDisk().isPositive(),
                this::proposeHere,
                scheduler::nanoTime);
        this.ttlCalls = new TtlCalls(
                setup.self(),
                setup.outbox(),
                () -> setup.engine().status().leaderId(),
                scheduler,
                setup.patienceNanos());
    }

    @Override
    public CompletableFuture<Result<Message>> propose(V3Command command) {
        // The relay may acknowledge a keepalive without the log.
        return command.getLease().hasKeepAlive()
                ? setup.keyspace().pastGate(() -> relay.renew(command), failure -> V3Failures.of(failure)
                        .result())
                : proposeHere(command);
    }

    @Override
    public void relayKeepAlives(LeaseExtender extender) {
        relay.tick(extender);
    }

    @Override
    public CompletableFuture<Result<OptionalLong>> leaderTtl(long lease) {
        return ttlCalls.ask(lease);
    }

    @Override
    public void serveTtls(LongFunction<CompletableFuture<Result<Long>>> ttls) {
        ttlCalls.serve(ttls);
    }

    private CompletableFuture<Result<Message>> proposeHere(V3Command command) {
        return write(command).thenApply(result -> result.flatMap(written -> whole(command, written)));
    }

    @Override
    public CompletableFuture<Result<V3Written>> write(V3Command command) {
        if (!isCapable()) {
            return onceCapable(() -> write(command));
        }
        // Below that cluster version, the log would permit the write. This member may lack a newer permission.
        if (!Feature.EMPTY_START_KEY.isIn(setup.store().cluster().version())
                && state().auth().needsEmptyStartKey(command)) {
            return barrier()
                    .thenCompose(result -> result.then(current -> current.auth().needsEmptyStartKey(command)
                            ? CompletableFuture.completedFuture(V3Error.PERMISSION_DENIED.result())
                            : append(command)));
        }
        return append(command);
    }

    private CompletableFuture<Result<V3Written>> append(V3Command command) {
        boolean adds = adds(command);
        String obstacle = applier.obstacle();
        if (adds && obstacle != null) {
            return CompletableFuture.completedFuture(
                    V3Failures.noSpace(obstacle).result());
        }
        return setup.keyspace()
                .propose(new Command.V3(new ProposedCommand(command)), adds)
                .thenCompose(ReplicatedV3::resultOf);
    }

    @Override
    public CompletableFuture<Result<MvccState>> linearize() {
        return isCapable() ? barrier() : onceCapable(this::barrier);
    }

    @Override
    public CompletableFuture<Result<MvccState>> caughtUp() {
        return caughtUp ? CompletableFuture.completedFuture(Result.of(state())) : barrier();
    }

    @Override
    public CompletableFuture<Result<MvccState>> applied() {
        CompletableFuture<Result<MvccState>> current = new CompletableFuture<>();
        applier.await(error -> current.complete(error == null ? Result.of(state()) : error.result()));
        return current;
    }

    @Override
    public MvccState state() {
        return applier.data().state();
    }

    @Override
    public @Nullable Access incomingAccess() {
        return applier.incomingAccess();
    }

    @Override
    public boolean isBehindV2Auth() {
        return applier.isBehindV2Auth();
    }

    @Override
    public MvccView view() {
        return applier.data().view();
    }

    @Override
    public @Nullable Result<RangeResponse> cachedRange(RangeRequest request, Identity identity) {
        return applier.data().cachedRange(request, identity);
    }

    @Override
    public void damaged(DamagedStoreException damage) {
        setup.damaged().accept(V3Damage.of(damage));
    }

    @Override
    public void halt(DamagedStoreException damage) {
        setup.engine().halt(damage);
    }

    @Override
    public void subscribe(Listener listener) {
        applier.subscribe(listener);
    }

    @Override
    public Instant now() {
        return setup.now().get();
    }

    @Override
    public CompletableFuture<Void> purged() {
        return applier.purged();
    }

    @Override
    public CompletableFuture<Result<Long>> defragment() {
        return applier.defragment();
    }

    @Override
    public long diskBytes() {
        return applier.data().diskBytes();
    }

    @Override
    public boolean wasPaused() {
        return setup.engine().pauses().isOutage();
    }

    @Override
    public Duration stall() {
        return Collections.max(List.of(setup.engine().diskWait(), applier.backlog.delay()));
    }

    private boolean isCapable() {
        return Feature.V3_API.isIn(setup.store().cluster().version());
    }

    // This member may lag, and a new cluster raises its version a moment after its first election.
    private <T> CompletableFuture<Result<T>> onceCapable(Supplier<CompletableFuture<Result<T>>> request) {
        return barrier()
                .thenCompose(current -> current.then(_ -> {
                    CompletableFuture<Boolean> capable = new CompletableFuture<>();
                    pollVersion(capable, scheduler.nanoTime() + setup.raiseNanos());
                    return capable.thenCompose(
                            is -> is ? request.get() : CompletableFuture.completedFuture(V3Error.NOT_CAPABLE.result()));
                }));
    }

    private void pollVersion(CompletableFuture<Boolean> capable, long untilNanos) {
        if (isCapable() || scheduler.nanoTime() - untilNanos >= 0) {
            capable.complete(isCapable());
        } else {
            setup.engine().execute(setup.raise());
            scheduler.after(VERSION_POLL_NANOS, () -> pollVersion(capable, untilNanos));
        }
    }

    private CompletableFuture<Result<MvccState>> barrier() {
        CompletableFuture<Result<MvccState>> current = new CompletableFuture<>();
        var _ = setup.keyspace().barrier().thenAccept(outcome -> {
            if (outcome.isPresent()) {
                Failure failure = outcome.get();
                boolean leaderless = failure.equals(RaftFailures.TIMED_OUT)
                        && setup.engine().status().leaderId() == 0;
                current.complete((leaderless ? V3Error.NO_LEADER : V3Failures.of(failure)).result());
            } else {
                applier.await(error -> {
                    if (error == null && !caughtUp) {
                        caughtUp = true;
                    }
                    current.complete(error == null ? Result.of(state()) : error.result());
                });
            }
        });
        return current;
    }

    private static Result<Message> whole(V3Command command, V3Written written) {
        return switch (written) {
            case V3Written.Complete complete -> Result.of(complete.response());
            case V3Written.Incomplete incomplete -> {
                try (MvccView view = incomplete.takeView()) {
                    yield view == null
                            ? V3Error.TIMEOUT.result()
                            : Result.of(view.complete(command, incomplete.response())
                                    .whole());
                }
            }
        };
    }

    // The keyspace knows no v3 types, but the applier completes the future with the store's result.
    @SuppressWarnings("unchecked")
    private static CompletableFuture<Result<V3Written>> resultOf(CommandOutcome outcome) {
        return outcome instanceof V3Outcome committed
                ? (CompletableFuture<Result<V3Written>>) committed.result()
                : CompletableFuture.completedFuture(
                        V3Failures.of((Failure) outcome).result());
    }

    // Users are not refused, because a client must authenticate to delete anything.
    private static boolean adds(V3Command command) {
        return command.hasPut() || command.getLease().hasGrant() || (command.hasTxn() && puts(command.getTxn()));
    }

    private static boolean puts(TxnRequest txn) {
        return puts(txn.getSuccessList()) || puts(txn.getFailureList());
    }

    private static boolean puts(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (op.hasRequestPut() || (op.hasRequestTxn() && puts(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }
}

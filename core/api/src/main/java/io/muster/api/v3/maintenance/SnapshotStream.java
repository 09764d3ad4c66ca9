package io.muster.api.v3.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.UnsafeByteOperations;
import io.micrometer.core.instrument.Timer;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.ReservedCalls;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.SnapshotRequest;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.member.bolt.BoltExport;
import io.muster.member.bolt.Pieces;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.storage.SnapshotContent;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One call of `Maintenance.Snapshot`. A thread of its own writes the file as fast as the client takes it.
final class SnapshotStream implements V3Requests<SnapshotRequest> {
    /// Each stream has a thread, and keeps deleted data on disk.
    static final int MAX_STREAMS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStream.class);
    private static final int BLOB_BYTES = 32 << 10;
    private static final int STALL_MINUTES = 10;
    private static final V3Error TOO_MANY = new V3Error(
            V3Error.Code.RESOURCE_EXHAUSTED,
            "etcdserver: this member is already sending " + MAX_STREAMS + " snapshots; try again later");
    private static final V3Error STALLED = new V3Error(
            V3Error.Code.UNAVAILABLE, "etcdserver: the client did not read for " + STALL_MINUTES + " minutes");

    private final V3Context context;
    private final String origin;
    private final Semaphore streams;
    private final Timer durations;
    private final V3Responses<SnapshotResponse> responses;
    private final V3Call call;
    private final AtomicBoolean started = new AtomicBoolean();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean ended;
    private long remaining;

    /// @param streams the free places among [#MAX_STREAMS]
    SnapshotStream(
            V3Context context,
            String origin,
            Semaphore streams,
            Timer durations,
            V3Responses<SnapshotResponse> responses,
            V3Call call) {
        this.durations = durations;
        this.context = context;
        this.origin = origin;
        this.streams = streams;
        this.responses = responses;
        this.call = call;
    }

    @Override
    public CompletionStage<Void> take(SnapshotRequest message) {
        start();
        return completedFuture(null);
    }

    @Override
    public void halfClosed() {
        start();
    }

    private void start() {
        if (started.getAndSet(true)) {
            return;
        }
        responses.onReady(wakeUps::release);
        var _ = call.client().ended().thenRun(() -> {
            ended = true;
            wakeUps.release();
        });
        var _ = upToDate().thenAccept(ready -> {
            if (ready instanceof Result.Failed<MvccState> failed) {
                responses.fail(failed.error());
            } else if (!streams.tryAcquire()) {
                responses.fail(TOO_MANY);
            } else {
                var _ = context.member()
                        .state()
                        .thenAccept(state ->
                                Thread.ofPlatform().name("v3 snapshot").daemon().start(() -> run(state)));
            }
        });
    }

    // As in etcd, a member without a quorum sends what it has, so that a lost cluster can be restored from it.
    private CompletableFuture<Result<MvccState>> upToDate() {
        return context.log().linearize().thenCompose(ready -> {
            if (ready instanceof Result.Failed<MvccState> failed) {
                LOG.warn(
                        "a requested snapshot may lack the newest writes: {}",
                        failed.error().text());
                return context.log().caughtUp();
            }
            return completedFuture(ready);
        });
    }

    private void run(SnapshotContent state) {
        try {
            // The member may have learned of other permissions since it admitted the call.
            requirePermission();
            long begun = context.scheduler().nanoTime();
            Pieces blobs = new Pieces(BLOB_BYTES, this::send);
            byte[] hash = BoltExport.of(state, origin).write(size -> remaining = size, blobs);
            blobs.flush();
            send(hash);
            durations.record(context.scheduler().nanoTime() - begun, TimeUnit.NANOSECONDS);
            responses.complete();
        } catch (Ended e) {
            responses.fail(e.error);
        } catch (DamagedStoreException e) {
            context.log().damaged(e);
            responses.fail(new V3Error(
                    V3Context.DAMAGED.code(),
                    V3Context.DAMAGED.text() + ". If it has the last copy, stop it and run etcdctl recover --salvage"));
        } catch (BackendClosedException e) {
            responses.fail(V3Context.STORE_CLOSED);
        } catch (RuntimeException e) {
            LOG.error("cannot send a snapshot", e);
            responses.fail(new V3Error(V3Error.Code.INTERNAL, "etcdserver: cannot send the snapshot: " + e));
        } finally {
            state.release();
            streams.release();
        }
    }

    private void send(byte[] blob) {
        awaitClient();
        requirePermission();
        // The hash is not counted.
        remaining = Math.max(0, remaining - blob.length);
        responses.send(SnapshotResponse.newBuilder()
                .setRemainingBytes(remaining)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .build());
    }

    private void awaitClient() {
        try {
            while (ended || !responses.isReady()) {
                if (ended || !wakeUps.tryAcquire(STALL_MINUTES, TimeUnit.MINUTES)) {
                    throw new Ended(STALLED);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Ended(STALLED);
        }
    }

    private void requirePermission() {
        V3Error denied = context.check(call.identity(), Requires.ROOT);
        denied = denied == null ? ReservedCalls.refusal(call, context.member()) : denied;
        if (denied != null) {
            throw new Ended(denied);
        }
    }

    /// Stops the export.
    private static final class Ended extends CancellationException {
        private static final long serialVersionUID = 1L;

        private final transient V3Error error;

        Ended(V3Error error) {
            this.error = error;
        }
    }
}

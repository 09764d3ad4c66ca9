package io.muster.api.v3.recipes;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.kv.V3KvService;
import io.muster.api.v3.lease.V3LeaseService;
import io.muster.api.v3.watch.V3WatchService;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Waiting in a queue of keys, which is what both a lock and an election are. See [QueueKeys].
public final class KeyQueues {
    /// The TTL in seconds of the lease that a request without one gets, as in etcd.
    private static final long DEFAULT_TTL = 60;

    private static final Duration RETRY = Duration.ofMillis(200);

    /// A key that has become the head of its queue.
    ///
    /// @param enqueuedAt the store's revision when the request took its place
    /// @param confirmedAt a revision at which it was the head
    record Head(KeyValue key, long enqueuedAt, long confirmedAt) {}

    private final V3Context context;
    private final V3KvService kv;
    private final V3LeaseService leases;
    private final V3WatchService watches;

    public KeyQueues(V3Context context, V3KvService kv, V3LeaseService leases, V3WatchService watches) {
        this.context = context;
        this.kv = kv;
        this.leases = leases;
        this.watches = watches;
    }

    /// In etcd, every error of these services has the code UNKNOWN.
    static <A> CompletableFuture<Result<A>> withEtcdCode(CompletableFuture<Result<A>> outcome) {
        return outcome.thenApply(result -> result instanceof Result.Failed<A> failed
                ? new V3Error(V3Error.Code.UNKNOWN, failed.error().text()).result()
                : result);
    }

    /// The requested lease, or a new one for 0.
    CompletableFuture<Result<Long>> lease(long requested, V3Call call) {
        return requested != 0
                ? CompletableFuture.completedFuture(Result.of(requested))
                : leases.grant(
                                LeaseGrantRequest.newBuilder()
                                        .setTTL(DEFAULT_TTL)
                                        .build(),
                                call)
                        .thenApply(granted -> granted.map(LeaseGrantResponse::getID));
    }

    /// Joins a queue and waits to be its head. A call that ends or fails meanwhile leaves the queue.
    ///
    /// @param update whether a key that is in the queue already gets the value
    /// @param lost the error if the key is deleted while it waits
    CompletableFuture<Result<Head>> acquire(
            ByteString name, long lease, ByteString value, boolean update, V3Error lost, V3Call call) {
        return lease(lease, call)
                .thenCompose(granted -> granted.then(id -> enqueue(name, id, value, update, call)))
                .thenCompose(
                        enqueued -> enqueued.then(response -> new Waiter(name, response, lost, call).start(response)));
    }

    /// One transaction that also updates holds the value three times, so a large value is updated in further steps.
    private CompletableFuture<Result<TxnResponse>> enqueue(
            ByteString name, long lease, ByteString value, boolean update, V3Call call) {
        boolean inSteps = update && value.size() > context.settings().maxRequestBytes() / 8;
        return kv.txn(QueueKeys.enqueue(name, lease, value, update && !inSteps), call)
                .thenCompose(result -> result.then(enqueued -> inSteps && !enqueued.getSucceeded()
                        ? update(Waiter.ownKey(enqueued), lease, value, call)
                                .thenApply(updated -> updated.map(_ -> enqueued))
                        : CompletableFuture.completedFuture(result)));
    }

    private CompletableFuture<Result<Boolean>> update(KeyValue own, long lease, ByteString value, V3Call call) {
        RangeRequest read = RangeRequest.newBuilder().setKey(own.getKey()).build();
        return context.read(call.identity(), false, view -> view.range(read, call.identity(), ResponseMemory.UNLIMITED)
                        .map(range -> range.getKvsCount() > 0
                                && !range.getKvs(0).getValue().equals(value)))
                .thenCompose(result -> result.then(differs -> differs
                        ? kv.txn(QueueKeys.update(own.getKey(), own.getCreateRevision(), value, lease), call)
                                .thenApply(updated -> updated.map(TxnResponse::getSucceeded))
                        : CompletableFuture.completedFuture(result)));
    }

    private final class Waiter {
        private final ByteString name;
        private final long enqueuedAt;
        private final KeyValue own;
        private final V3Error lost;
        private final V3Call call;
        private final EventWaits waits;
        private final CompletableFuture<Result<Head>> outcome = new CompletableFuture<>();

        Waiter(ByteString name, TxnResponse enqueued, V3Error lost, V3Call call) {
            this.name = name;
            this.enqueuedAt = enqueued.getHeader().getRevision();
            this.own = ownKey(enqueued);
            this.lost = lost;
            this.call = call;
            this.waits = new EventWaits(context, watches, call, null);
        }

        /// The response is not kept, because the key of the head may be large and no budget covers it.
        CompletableFuture<Result<Head>> start(TxnResponse enqueued) {
            boolean held = !enqueued.getSucceeded()
                    && found(enqueued, enqueued.getResponsesCount() - 2)
                                    .getFirst()
                                    .getCreateRevision()
                            == own.getCreateRevision();
            if (held) {
                succeed(enqueued);
            } else {
                // This member has just applied the transaction, so its state is new enough.
                look(false);
            }
            return outcome;
        }

        /// One read tells both that no key is ahead and that the own one still exists.
        private void look(boolean linearizable) {
            TxnRequest request = QueueKeys.predecessor(name, own.getKey(), own.getCreateRevision());
            var _ = context.read(
                            call.identity(),
                            linearizable,
                            view -> waits.hasEnded()
                                    ? V3Error.CANCELLED.<TxnResponse>result()
                                    : view.read(request, call.identity(), ResponseMemory.UNLIMITED))
                    .thenAccept(result -> {
                        switch (waits.hasEnded() ? V3Error.CANCELLED.<TxnResponse>result() : result) {
                            case Result.Ok<TxnResponse> ok -> saw(ok.value());
                            case Result.Failed<TxnResponse> failed -> failed(failed.error());
                        }
                    })
                    .exceptionally(fault -> {
                        outcome.completeExceptionally(fault);
                        return null;
                    });
        }

        private void saw(TxnResponse response) {
            if (!response.getSucceeded()) {
                outcome.complete(lost.result());
            } else if (found(response, 0).isEmpty()) {
                succeed(response);
            } else {
                long from = response.getHeader().getRevision() + 1;
                KeyValue ahead = found(response, 0).getFirst();
                var _ = waits.await(List.of(deletion(ahead, from), deletion(own, from)), _ -> true)
                        .thenAccept(result -> {
                            if (result instanceof Result.Failed<Boolean> failed) {
                                failed(failed.error());
                            } else {
                                look(true);
                            }
                        });
            }
        }

        /// A change of leader does not cost the place in the queue.
        private void failed(V3Error error) {
            if (error.code() == V3Error.Code.UNAVAILABLE && !error.equals(V3Error.STOPPED)) {
                context.scheduler().after(RETRY.toNanos(), () -> look(true));
            } else {
                leave(error);
            }
        }

        private void succeed(TxnResponse confirmation) {
            outcome.complete(
                    Result.of(new Head(own, enqueuedAt, confirmation.getHeader().getRevision())));
        }

        /// Only one attempt: a late one could delete a lock that the client has taken with the same lease since.
        private void leave(V3Error error) {
            var _ = kv.txn(QueueKeys.dequeue(own.getKey(), own.getCreateRevision()), call)
                    .whenComplete((_, _) -> outcome.complete(error.result()));
        }

        private static KeyValue ownKey(TxnResponse enqueued) {
            return found(enqueued, enqueued.getResponsesCount() - 1).getFirst();
        }

        private static List<KeyValue> found(TxnResponse response, int index) {
            return response.getResponses(index).getResponseRange().getKvsList();
        }

        private static WatchCreateRequest deletion(KeyValue key, long from) {
            return WatchCreateRequest.newBuilder()
                    .setKey(key.getKey())
                    .setStartRevision(from)
                    .addFilters(WatchCreateRequest.FilterType.NOPUT)
                    .build();
        }
    }
}

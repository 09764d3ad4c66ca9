package io.muster.api.v3.lease;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Service;
import io.muster.common.admission.Budget;
import io.muster.common.os.HeapShare;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.Leases;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// `etcdserverpb.Lease`.
public final class V3LeaseService implements V3Service {
    private static final String NAME = "etcdserverpb.Lease/";
    private static final long MAX_TTL = 9_000_000_000L;
    private static final long NO_LEASE = -1;

    private static final int TIMER_BYTES = 200;
    private static final long MAX_LEASES = HeapShare.LEASE_TIMERS.bytes() / TIMER_BYTES;

    // Of a keepalive in flight.
    private static final int KEEPALIVE_BYTES = 1024;
    private static final long MAX_KEEPALIVES = HeapShare.LEASE_KEEPALIVES.bytes() / KEEPALIVE_BYTES;

    private final V3Context context;
    private final LeaseTimers timers = new LeaseTimers();
    private final RenewalWindows windows = new RenewalWindows(KeepAliveStream.IN_FLIGHT);
    private final Budget keepAlives;
    private final Budget leases;
    private final LeaseTracker tracker;
    private final LeaseExpiry expiry;
    private final PendingRenewals renewals;
    private final TimerExtensions extensions;
    private final Counter granted;
    private final Counter revoked;
    private final Counter renewed;
    private final AtomicReference<CompletableFuture<?>> lastList = new AtomicReference<>(CompletableFuture.allOf());
    private volatile boolean poolIsFull;

    public V3LeaseService(V3Context context) {
        this.context = context;
        this.keepAlives = new Budget(
                "its limit for keepalives", MAX_KEEPALIVES, context.memory().urgentWork(KEEPALIVE_BYTES));
        this.leases =
                new Budget("its limit for leases", MAX_LEASES, context.memory().lasting(TIMER_BYTES));
        this.tracker = new LeaseTracker(context, timers);
        this.expiry = new LeaseExpiry(context, timers, tracker::millis);
        this.renewals = new PendingRenewals(context.member()::status);
        this.extensions = new TimerExtensions(context, timers, tracker);
        this.granted = counter("granted");
        this.revoked = counter("revoked");
        this.renewed = counter("renewed");
        context.log().subscribe(tracker);
        context.log().serveTtls(this::ttlForFollower);
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        NAME + "LeaseGrant",
                        LeaseGrantRequest.getDefaultInstance(),
                        LeaseGrantResponse.getDefaultInstance(),
                        Requires.USER,
                        this::grant),
                V3Method.unary(
                        NAME + "LeaseRevoke",
                        LeaseRevokeRequest.getDefaultInstance(),
                        LeaseRevokeResponse.getDefaultInstance(),
                        Requires.USER,
                        this::revoke),
                new V3Method.Streaming<>(
                        NAME + "LeaseKeepAlive",
                        LeaseKeepAliveRequest.getDefaultInstance(),
                        LeaseKeepAliveResponse.getDefaultInstance(),
                        Requires.USER,
                        (responses, call) -> new KeepAliveStream(
                                keepAlives,
                                windows,
                                call.client().shares(),
                                responses,
                                request -> keepAlive(request, call))),
                new V3Method.Unary<>(
                        NAME + "LeaseTimeToLive",
                        LeaseTimeToLiveRequest.getDefaultInstance(),
                        LeaseTimeToLiveResponse.getDefaultInstance(),
                        Requires.USER,
                        this::timeToLive),
                new V3Method.Unary<>(
                        NAME + "LeaseLeases",
                        LeaseLeasesRequest.getDefaultInstance(),
                        LeaseLeasesResponse.getDefaultInstance(),
                        Requires.USER,
                        (_, call) -> list(call)));
    }

    @Override
    public void tick() {
        tracker.tick();
        expiry.tick();
        renewals.tick();
        extensions.tick();
        countLeases();
    }

    // Every member has a timer for each lease, so the pool can stop only the grants that this one gets.
    private void countLeases() {
        long more = Math.min(tracker.count(), MAX_LEASES) - leases.used();
        if (more < 0) {
            leases.leave(-more);
        }
        poolIsFull = more > 0 && !leases.tryEnter(more);
    }

    public CompletableFuture<Result<LeaseGrantResponse>> grant(LeaseGrantRequest request, V3Call call) {
        if (request.getTTL() > MAX_TTL) {
            return CompletableFuture.completedFuture(V3Error.LEASE_TTL_TOO_LARGE.result());
        }
        if (tracker.count() >= MAX_LEASES) {
            return CompletableFuture.completedFuture(new V3Error(
                            V3Error.Code.RESOURCE_EXHAUSTED,
                            "too many leases: the heap has room for " + MAX_LEASES
                                    + "; share leases between keys, or raise -Xmx in MUSTER_JAVA_OPTS")
                    .result());
        }
        if (poolIsFull) {
            return CompletableFuture.completedFuture(
                    new V3Error(V3Error.Code.RESOURCE_EXHAUSTED, leases.refusal()).result());
        }
        var grant = LeaseGrantRequest.newBuilder()
                .setID(
                        request.getID() != 0
                                ? request.getID()
                                : Math.max(1, context.scheduler().random() >>> 1))
                .setTTL(Math.max(request.getTTL(), context.settings().minLeaseTtl()));
        return propose(LeaseCommand.newBuilder().setGrant(grant), call, LeaseGrantResponse.class)
                .thenApply(result -> result.map(response -> {
                    granted.increment();
                    return response.toBuilder()
                            .setHeader(context.header(response.getHeader().getRevision()))
                            .build();
                }));
    }

    public CompletableFuture<Result<LeaseRevokeResponse>> revoke(LeaseRevokeRequest request, V3Call call) {
        return propose(LeaseCommand.newBuilder().setRevoke(request), call, LeaseRevokeResponse.class)
                .thenApply(result -> result.map(response -> {
                    revoked.increment();
                    return response.toBuilder()
                            .setHeader(context.header(response.getHeader().getRevision()))
                            .build();
                }));
    }

    public CompletableFuture<Result<LeaseKeepAliveResponse>> keepAlive(LeaseKeepAliveRequest request, V3Call call) {
        var renewal = renewals.propose(
                () -> propose(LeaseCommand.newBuilder().setKeepAlive(request), call, LeaseKeepAliveResponse.class));
        return renewal.thenApply(result -> result.map(response -> {
            renewed.increment(response.getTTL() > 0 ? 1 : 0);
            return response.toBuilder()
                    .setHeader(context.header(response.getHeader().getRevision()))
                    .build();
        }));
    }

    private CompletableFuture<Result<V3Reply<LeaseTimeToLiveResponse>>> timeToLive(
            LeaseTimeToLiveRequest request, V3Call call) {
        long id = request.getID();
        // A leader without v3 data runs no lease service, so it is asked only about a lease that exists.
        return context.read(call.identity(), true, view -> Result.of(Leases.exists(view.tables(), id)))
                .thenCompose(found -> found.then(exists -> exists
                        ? context.log().leaderTtl(id)
                        : CompletableFuture.completedFuture(Result.of(OptionalLong.of(NO_LEASE)))))
                .thenCompose(asked -> asked.then(leaderTtl -> context.readShared(
                        call.identity(), false, shared -> describe(request, leaderTtl, shared, call))));
    }

    private Result<V3Reply<LeaseTimeToLiveResponse>> describe(
            LeaseTimeToLiveRequest request, OptionalLong leaderTtl, SharedView shared, V3Call call) {
        MvccView view = shared.view();
        var response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(context.header(view.state().revision()))
                .setID(request.getID());
        StoredLease lease = Leases.find(view.tables(), request.getID());
        if (lease == null || leaderTtl.equals(OptionalLong.of(NO_LEASE))) {
            return Result.of(V3Reply.of(response.setTTL(NO_LEASE).build()));
        }
        LeaseTimeToLiveResponse head = response.setGrantedTTL(lease.getTtl())
                .setTTL(leaderTtl.orElseGet(() -> expiry.remaining(lease)))
                .build();
        return request.getKeys()
                ? new LeaseLists(context, view, call).withKeys(head).map(shared::reply)
                : Result.of(V3Reply.of(head));
    }

    // The read is linearizable, because a new leader may not have applied the lease or its last keepalive yet.
    private CompletableFuture<Result<Long>> ttlForFollower(long id) {
        return context.read(V3Context.MEMBER, true, view -> {
            StoredLease lease = Leases.find(view.tables(), id);
            return Result.of(lease == null ? NO_LEASE : expiry.remaining(lease));
        });
    }

    // One list is built at a time, because sorting it takes memory for every lease.
    private CompletableFuture<Result<V3Reply<LeaseLeasesResponse>>> list(V3Call call) {
        return context.log()
                .linearize()
                .thenCompose(ready -> ready.then(_ -> {
                    CompletableFuture<Void> built = new CompletableFuture<>();
                    return lastList.getAndSet(built)
                            .thenComposeAsync(
                                    _ -> context.readShared(
                                            call.identity(),
                                            false,
                                            shared -> call.client()
                                                            .ended()
                                                            .toCompletableFuture()
                                                            .isDone()
                                                    ? V3Error.CANCELLED.<V3Reply<LeaseLeasesResponse>>result()
                                                    : new LeaseLists(context, shared.view(), call)
                                                            .all()
                                                            .map(shared::reply)),
                                    context.readers())
                            .whenComplete((_, _) -> built.complete(null));
                }));
    }

    private <A extends Message> CompletableFuture<Result<A>> propose(
            LeaseCommand.Builder command, V3Call call, Class<A> response) {
        return context.propose(V3Command.newBuilder().setLease(command), call.identity(), response);
    }

    private Counter counter(String what) {
        return Counter.builder("etcd.debugging.lease." + what)
                .description("leases that this member's clients have " + what)
                .register(context.meters());
    }
}

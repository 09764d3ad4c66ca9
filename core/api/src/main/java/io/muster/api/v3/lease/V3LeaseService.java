package io.muster.api.v3.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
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
import io.muster.grpc.v3.LeaseStatus;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.Leases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `etcdserverpb.Lease`.
public final class V3LeaseService implements V3Service {
    private static final String NAME = "etcdserverpb.Lease/";
    private static final long MAX_TTL = 9_000_000_000L;

    // A timer takes about 200 bytes.
    private static final long MAX_LEASES = HeapShare.LEASE_TIMERS.bytes() / 200;

    // A keepalive in flight takes about 1 KiB.
    private static final long MAX_KEEPALIVES = HeapShare.LEASE_KEEPALIVES.bytes() / 1024;

    // What a response takes on the heap for each lease or key, besides the key's bytes.
    private static final int ITEM_BYTES = 64;

    private final V3Context context;
    private final LeaseTimers timers = new LeaseTimers();
    private final Budget keepAlives = new Budget("its limit for keepalives", MAX_KEEPALIVES);
    private final LeaseTracker tracker;
    private final LeaseExpiry expiry;
    private final PendingRenewals renewals;
    private final TimerExtensions extensions;
    private final Counter granted;
    private final Counter revoked;
    private final Counter renewed;

    public V3LeaseService(V3Context context) {
        this.context = context;
        this.tracker = new LeaseTracker(context, timers);
        this.expiry = new LeaseExpiry(context, timers, tracker::millis);
        this.renewals = new PendingRenewals(context.member()::status);
        this.extensions = new TimerExtensions(context, timers, tracker);
        this.granted = counter("granted");
        this.revoked = counter("revoked");
        this.renewed = counter("renewed");
        context.log().subscribe(tracker);
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                new V3Method.Unary<>(
                        NAME + "LeaseGrant",
                        LeaseGrantRequest.getDefaultInstance(),
                        LeaseGrantResponse.getDefaultInstance(),
                        Requires.USER,
                        this::grant),
                new V3Method.Unary<>(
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
                        (responses, call) ->
                                new KeepAliveStream(keepAlives, responses, request -> keepAlive(request, call))),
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
                        (_, call) -> context.read(call.identity(), true, view -> list(view, call))));
    }

    @Override
    public void tick() {
        tracker.tick();
        expiry.tick();
        renewals.tick();
        extensions.tick();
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

    private CompletableFuture<Result<LeaseTimeToLiveResponse>> timeToLive(LeaseTimeToLiveRequest request, V3Call call) {
        return context.read(call.identity(), true, view -> {
            var response = LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(context.header(view.state().revision()))
                    .setID(request.getID());
            StoredLease lease = Leases.find(view.tables(), request.getID());
            if (lease == null) {
                return Result.of(response.setTTL(-1).build());
            }
            V3Error error = !request.getKeys()
                    ? null
                    : visitKeys(view, lease, key -> {
                        V3Error refusal = context.checkRead(call.identity(), KeyRange.single(key));
                        response.addKeys(key);
                        return refusal == null ? call.client().memory().grow(ITEM_BYTES + key.size()) : refusal;
                    });
            if (error != null) {
                return error.result();
            }
            // A lease from a file has no stamp time, and starts with the member.
            long age = context.isLeader() || lease.getStampTime() == 0
                    ? 0
                    : context.log().now().toEpochMilli() - lease.getStampTime();
            return Result.of(response.setGrantedTTL(lease.getTtl())
                    .setTTL(timers.remaining(lease, tracker.millis(), age))
                    .build());
        });
    }

    // As in etcd, the lease that expires first comes first.
    private Result<LeaseLeasesResponse> list(MvccView view, V3Call call) {
        V3Error refusal = call.client()
                .memory()
                .grow(2 * ITEM_BYTES * Leases.totals(view.tables()).count());
        if (refusal != null) {
            return refusal.result();
        }
        List<StoredLease> leases = new ArrayList<>();
        Leases.forEachAfter(view.tables(), 0, leases::add);
        // As in etcd 3.5, the list needs read access to the keys of all leases.
        for (StoredLease lease :
                context.check(call.identity(), Requires.ROOT) == null ? List.<StoredLease>of() : leases) {
            refusal = visitKeys(view, lease, key -> context.checkRead(call.identity(), KeyRange.single(key)));
            if (refusal != null) {
                return refusal.result();
            }
        }
        leases.sort(Comparator.comparingLong(lease -> lease.getStampTime() + 1000 * Leases.span(lease)));
        var response = LeaseLeasesResponse.newBuilder()
                .setHeader(context.header(view.state().revision()));
        leases.forEach(lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.getId())));
        return Result.of(response.build());
    }

    // Stops at the first error.
    private static @Nullable V3Error visitKeys(
            MvccView view, StoredLease lease, Function<ByteString, @Nullable V3Error> visitor) {
        List<V3Error> errors = new ArrayList<>(1);
        Leases.everyChunk(view.tables(), lease.getId(), keys -> {
            for (ByteString key : keys) {
                V3Error error = visitor.apply(key);
                if (error != null) {
                    errors.add(error);
                    return false;
                }
            }
            return true;
        });
        return errors.isEmpty() ? null : errors.getFirst();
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

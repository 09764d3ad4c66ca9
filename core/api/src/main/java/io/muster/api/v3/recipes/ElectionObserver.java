package io.muster.api.v3.recipes;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.watch.V3WatchService;
import io.muster.common.tls.Digests;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaderRequest;
import io.muster.grpc.v3.LeaderResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One `Observe` call: it sends the leader of an election, each value that it proclaims, and then its successor.
/// Its steps run on several threads, but one after the other.
final class ElectionObserver implements V3Requests<LeaderRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionObserver.class);

    private final V3Context context;
    private final V3Responses<LeaderResponse> responses;
    private final V3Call call;
    private final EventWaits waits;
    private boolean started;

    /// Completes after the first read. Until then the request counts against its budget, and then its watch does.
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    /// Null while there is no leader.
    private @Nullable KeyId leader;

    private @Nullable KeyId lastSent;
    private long lastSentRevision;

    /// Identifies a key in little memory, because no budget covers what an observer keeps.
    private record KeyId(int size, ByteString keyOrDigest) {
        private static final int SHORT_BYTES = 256;

        static KeyId of(ByteString key) {
            return new KeyId(
                    key.size(),
                    key.size() <= SHORT_BYTES
                            ? key
                            : ByteString.copyFrom(Digests.sha256().digest(key.toByteArray())));
        }

        boolean matches(ByteString key) {
            return key.size() == size && equals(of(key));
        }
    }

    ElectionObserver(V3Context context, V3WatchService watches, V3Responses<LeaderResponse> responses, V3Call call) {
        this.context = context;
        this.responses = responses;
        this.call = call;
        this.waits = new EventWaits(watches, call, responses);
    }

    @Override
    public CompletionStage<Void> take(LeaderRequest request) {
        if (!started) {
            started = true;
            observe(QueueKeys.first(request.getName()).build());
        }
        return begun;
    }

    @Override
    public void halfClosed() {
        if (!started) {
            responses.fail(new V3Error(V3Error.Code.INVALID_ARGUMENT, "Observe needs a request with a name"));
        }
    }

    private void observe(RangeRequest first) {
        var _ = context.read(
                        call.identity(), true, view -> view.range(first, call.identity(), ResponseMemory.UNLIMITED))
                .whenComplete((_, _) -> begun.complete(null))
                .thenCompose(read -> read.then(range -> follow(first, range)))
                .whenComplete((result, fault) -> {
                    if (fault != null) {
                        LOG.error("cannot read the leader of an election", fault);
                        responses.fail(new V3Error(V3Error.Code.INTERNAL, "internal error; see the log of the member"));
                    } else if (result instanceof Result.Failed<Boolean> failed) {
                        responses.fail(failed.error());
                    } else {
                        observe(first);
                    }
                });
    }

    /// Completes when the leader's key is deleted.
    private CompletableFuture<Result<Boolean>> follow(RangeRequest first, RangeResponse range) {
        long revision = range.getHeader().getRevision();
        leader = null;
        if (range.getKvsCount() > 0) {
            send(range.getKvs(0), revision);
        }
        WatchCreateRequest queue = WatchCreateRequest.newBuilder()
                .setKey(first.getKey())
                .setRangeEnd(first.getRangeEnd())
                .setStartRevision(revision + 1)
                .build();
        return waits.await(List.of(queue), this::endsTerm);
    }

    private boolean endsTerm(Event event) {
        boolean ofLeader = leader != null && leader.matches(event.getKv().getKey());
        if (event.getType() == Event.EventType.DELETE) {
            return ofLeader;
        }
        if (ofLeader || leader == null) {
            send(event.getKv(), event.getKv().getModRevision());
        }
        return false;
    }

    private void send(KeyValue kv, long revision) {
        leader = KeyId.of(kv.getKey());
        if (kv.getModRevision() != lastSentRevision || !leader.equals(lastSent)) {
            lastSent = leader;
            lastSentRevision = kv.getModRevision();
            responses.send(LeaderResponse.newBuilder()
                    .setHeader(context.header(revision))
                    .setKv(kv)
                    .build());
        }
    }
}

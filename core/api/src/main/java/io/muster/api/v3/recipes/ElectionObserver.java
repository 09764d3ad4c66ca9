package io.muster.api.v3.recipes;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Reply;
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
import io.muster.mvcc.api.Outline;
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

    /// A response with this much fits the memory that every call has for itself. Larger keys are sent from the store.
    private static final int SMALL_BYTES = 320;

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

    /// The read of a proclamation that has ended the wait, because it must be sent from the store.
    private @Nullable RangeRequest unsent;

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

    /// @param key without its value
    private record Leader(KeyValue key, V3Reply<LeaderResponse> reply) {}

    private record Found(long revision, @Nullable Leader leader) {}

    ElectionObserver(V3Context context, V3WatchService watches, V3Responses<LeaderResponse> responses, V3Call call) {
        this.context = context;
        this.responses = responses;
        this.call = call;
        this.waits = new EventWaits(context, watches, call, responses);
    }

    @Override
    public CompletionStage<Void> take(LeaderRequest request) {
        if (!started) {
            started = true;
            RangeRequest first = QueueKeys.first(request.getName()).build();
            observe(first, first);
        }
        return begun;
    }

    @Override
    public void halfClosed() {
        if (!started) {
            responses.fail(new V3Error(V3Error.Code.INVALID_ARGUMENT, "Observe needs a request with a name"));
        }
    }

    /// Sends the key that `read` finds, and follows the election from that revision on.
    private void observe(RangeRequest first, RangeRequest read) {
        var _ = context.readShared(call.identity(), read.getRevision() == 0, view -> find(view, read))
                .whenComplete((_, _) -> begun.complete(null))
                .thenCompose(result -> result.then(found -> follow(first, found)))
                .whenComplete((result, fault) -> {
                    RangeRequest next = unsent == null ? first : unsent;
                    unsent = null;
                    if (fault != null) {
                        LOG.error("cannot read the leader of an election", fault);
                        responses.fail(new V3Error(V3Error.Code.INTERNAL, "internal error; see the log of the member"));
                    } else if (result instanceof Result.Failed<Boolean>(V3Error error)
                            && !error.equals(V3Error.COMPACTED)) {
                        responses.fail(error);
                    } else {
                        observe(first, next);
                    }
                });
    }

    private Result<Found> find(SharedView view, RangeRequest read) {
        long revision = read.getRevision() > 0
                ? read.getRevision()
                : view.view().state().revision();
        return view.view()
                .range(read.toBuilder().setKeysOnly(true).build(), call.identity(), ResponseMemory.UNLIMITED)
                .flatMap(range -> range.getKvsCount() == 0
                        ? Result.of(new Found(revision, null))
                        : view.view()
                                .outline(at(range.getKvs(0), revision), call.identity())
                                .map(value -> new Found(
                                        revision, new Leader(range.getKvs(0), view.reply(response(value, revision))))));
    }

    private Outline<LeaderResponse> response(Outline<RangeResponse> value, long revision) {
        // `kv` has the same number and type as `kvs`.
        Outline.Listed<RangeResponse> key = (Outline.Listed<RangeResponse>) value;
        return new Outline.Listed<>(
                head(revision).build(), LeaderResponse.KV_FIELD_NUMBER, key.fieldBytes(), key.parts());
    }

    /// Completes when the leader's key is deleted, or with [#unsent].
    private CompletableFuture<Result<Boolean>> follow(RangeRequest first, Found found) {
        leader = null;
        if (found.leader() instanceof Leader(KeyValue key, V3Reply<LeaderResponse> reply)) {
            if (isNews(key)) {
                responses.send(reply);
            } else {
                reply.release().run();
            }
        }
        WatchCreateRequest queue = WatchCreateRequest.newBuilder()
                .setKey(first.getKey())
                .setRangeEnd(first.getRangeEnd())
                .setStartRevision(found.revision() + 1)
                .build();
        return waits.await(List.of(queue), this::endsWait);
    }

    private boolean endsWait(Event event) {
        KeyValue kv = event.getKv();
        boolean ofLeader = leader != null && leader.matches(kv.getKey());
        if (event.getType() == Event.EventType.DELETE) {
            return ofLeader;
        }
        if (!ofLeader && leader != null) {
            return false;
        }
        if (kv.getSerializedSize() > SMALL_BYTES || !responses.isReady()) {
            unsent = at(kv, kv.getModRevision());
            return true;
        }
        if (isNews(kv)) {
            responses.send(head(kv.getModRevision()).setKv(kv).build());
        }
        return false;
    }

    /// Makes a key the leader, and returns whether the client has yet to get this version.
    private boolean isNews(KeyValue kv) {
        leader = KeyId.of(kv.getKey());
        boolean news = kv.getModRevision() != lastSentRevision || !leader.equals(lastSent);
        lastSent = leader;
        lastSentRevision = kv.getModRevision();
        return news;
    }

    private LeaderResponse.Builder head(long revision) {
        return LeaderResponse.newBuilder().setHeader(context.header(revision));
    }

    private static RangeRequest at(KeyValue kv, long revision) {
        return RangeRequest.newBuilder()
                .setKey(kv.getKey())
                .setRevision(revision)
                .build();
    }
}

package io.muster.api.v3.kv;

import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RangeStreamResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.RangeChunks;
import io.muster.mvcc.kv.RequestCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// One call of `KV.RangeStream`. All chunks come from one view, so unlike in etcd, a compaction does not end it.
final class RangeStream implements V3Requests<RangeRequest> {
    // With one more value of the default maximum size, a chunk stays below the 4 MiB that most clients accept.
    private static final int CHUNK_BYTES = 1 << 20;
    private static final V3Error NO_MEMORY = new V3Error(
            V3Error.Code.UNAVAILABLE, "this server has no memory for a stream with such long keys; try again later");

    private final V3Context context;
    private final KvMeters meters;
    private final V3Responses<RangeStreamResponse> responses;
    private final V3Call call;

    // Guarded by this.
    private boolean started;
    private boolean ended;
    /// Null before the first chunk and after the end.
    private @Nullable SharedView view;
    /// Null unless the next chunk waits for the client.
    private @Nullable Runnable resume;

    RangeStream(V3Context context, KvMeters meters, V3Responses<RangeStreamResponse> responses, V3Call call) {
        this.context = context;
        this.meters = meters;
        this.responses = responses;
        this.call = call;
    }

    @Override
    public CompletionStage<Void> take(RangeRequest request) {
        if (begin()) {
            V3Error invalid = RequestCheck.checkStream(request);
            // The request stays in memory until the end.
            if (invalid == null && call.client().memory().grow(request.getSerializedSize()) != null) {
                invalid = NO_MEMORY;
            }
            if (invalid == null) {
                open(request);
            } else {
                responses.fail(invalid);
            }
        }
        return CompletableFuture.allOf();
    }

    @Override
    public void halfClosed() {
        if (begin()) {
            responses.fail(V3Error.KEY_NOT_PROVIDED);
        }
    }

    private synchronized boolean begin() {
        boolean first = !started;
        started = true;
        return first;
    }

    private void open(RangeRequest request) {
        responses.onReady(this::continueIfReady);
        var _ = call.client().ended().thenRun(this::end);
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        proceed(range, context.readShared(call.identity(), !request.getSerializable(), shared -> shared.view()
                .chunks(request, call.identity())
                .map(chunks -> {
                    RangeChunks.Chunk first = chunks.read(CHUNK_BYTES);
                    meters.ranges.increment();
                    keep(shared);
                    return first;
                })));
    }

    private synchronized void keep(SharedView shared) {
        if (!ended) {
            view = shared.retain();
        }
    }

    private void proceed(KeyRange range, CompletableFuture<Result<RangeChunks.Chunk>> reading) {
        var _ = reading.thenAccept(result -> {
                    switch (result) {
                        case Result.Ok<RangeChunks.Chunk> ok -> send(range, ok.value());
                        case Result.Failed<RangeChunks.Chunk> failed -> responses.fail(failed.error());
                    }
                })
                .exceptionally(fault -> {
                    responses.fail(V3Context.report("RangeStream", fault));
                    return null;
                });
    }

    private void send(KeyRange range, RangeChunks.Chunk chunk) {
        V3Error denied = context.checkRead(call.identity(), range);
        if (denied != null) {
            responses.fail(denied);
            return;
        }
        RangeChunks rest = chunk.rest();
        Outline<RangeResponse> outline = chunk.outline();
        if (rest == null) {
            RangeResponse head = outline.head();
            outline = outline.withHead(head.toBuilder()
                    .setHeader(context.header(head.getHeader().getRevision()))
                    .build());
        }
        SharedView source;
        synchronized (this) {
            if (view == null) {
                return;
            }
            source = view.retain();
        }
        try (source) {
            responses.send(source.reply(new Outline.Nested<>(
                    RangeStreamResponse.getDefaultInstance(),
                    RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER,
                    List.of(outline))));
        }
        if (rest == null) {
            responses.complete();
            return;
        }
        synchronized (this) {
            resume = () -> proceed(range, context.readPart(() -> Result.of(rest.read(CHUNK_BYTES))));
        }
        continueIfReady();
    }

    private void continueIfReady() {
        if (!responses.isReady()) {
            return;
        }
        Runnable next;
        synchronized (this) {
            next = ended ? null : resume;
            resume = null;
        }
        if (next != null) {
            next.run();
        }
    }

    private synchronized void end() {
        ended = true;
        if (view != null) {
            view.close();
            view = null;
        }
    }
}

package io.muster.api.v3.watch;

import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Gate;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.call.V3Service;
import io.muster.common.admission.ConnectionShares;
import io.muster.common.os.HeapShare;
import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// `etcdserverpb.Watch`.
public final class V3WatchService implements V3Service {
    private final V3Context context;
    private final V3Gate gate;
    private final WatchLoop loop;

    public V3WatchService(V3Context context, V3Gate gate) {
        this(context, gate, HeapShare.heapBytes());
    }

    /// @param heapBytes what the limits follow from
    V3WatchService(V3Context context, V3Gate gate, long heapBytes) {
        this.context = context;
        this.gate = gate;
        this.loop = new WatchLoop(context, heapBytes);
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        // As in etcd, anybody may open a stream, and each create request is admitted by itself.
        return List.of(new V3Method.Streaming<>(
                "etcdserverpb.Watch/Watch",
                WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance(),
                Requires.NOTHING,
                this::watch));
    }

    @Override
    public void tick() {
        loop.tick();
    }

    @Override
    public void close() {
        loop.stop();
    }

    /// Opens a stream with these watches for another service. The limit of open calls bounds them for a connection.
    ///
    /// @param responses is called on the watch loop
    /// @param end closes the stream
    public void follow(
            List<WatchCreateRequest> watches,
            Identity identity,
            boolean requiresLeader,
            V3Responses<WatchResponse> responses,
            CompletionStage<?> end) {
        WatchSession session = open(responses, ConnectionShares.NONE, requiresLeader, end);
        loop.execute(() -> watches.forEach(watch -> session.create(watch, identity)));
    }

    V3Requests<WatchRequest> watch(V3Responses<WatchResponse> responses, V3Call call) {
        V3Client client = call.client();
        WatchSession session = open(responses, client.shares(), client.requiresLeader(), client.ended());
        return new V3Requests<>() {
            @Override
            public CompletionStage<Void> take(WatchRequest request) {
                return switch (request.getRequestUnionCase()) {
                    case CREATE_REQUEST ->
                        gate.admit(client, Requires.USER)
                                .thenCompose(admitted ->
                                        run(session, () -> create(session, request.getCreateRequest(), admitted)));
                    case CANCEL_REQUEST ->
                        run(
                                session,
                                () -> session.cancel(request.getCancelRequest().getWatchId()));
                    case PROGRESS_REQUEST -> run(session, session::requestProgress);
                    case REQUESTUNION_NOT_SET -> CompletableFuture.allOf();
                };
            }

            @Override
            public void halfClosed() {
                // The watches continue. The gateway's clients always end their request.
            }
        };
    }

    private WatchSession open(
            V3Responses<WatchResponse> responses,
            ConnectionShares shares,
            boolean requiresLeader,
            CompletionStage<?> end) {
        WatchSession session = new WatchSession(context, loop, responses, shares, requiresLeader);
        loop.execute(() -> loop.opened(session));
        responses.onReady(() -> loop.execute(session.outbox()::flush));
        var _ = end.whenComplete((_, _) -> loop.execute(session::close));
        return session;
    }

    private static void create(WatchSession session, WatchCreateRequest request, Result<Identity> admitted) {
        switch (admitted) {
            case Result.Ok<Identity> ok -> session.create(request, ok.value());
            case Result.Failed<Identity> failed -> session.refuse(failed.error());
        }
    }

    /// The next request waits until the client has taken the response, so that responses cannot pile up.
    private CompletionStage<Void> run(WatchSession session, Runnable request) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            request.run();
            session.outbox().afterSent(() -> done.completeAsync(() -> null, loop));
        });
        return done;
    }
}

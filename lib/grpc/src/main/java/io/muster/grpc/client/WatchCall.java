package io.muster.grpc.client;

import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.WatchResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// A watch at an etcd. One thread reads it; any may close it.
public final class WatchCall implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofDays(365L * 100);

    private final V3Channel.Call call;
    private final Function<Reply.Status, GrpcReply<WatchResponse>> onEnd;

    WatchCall(V3Channel.Call call, Function<Reply.Status, GrpcReply<WatchResponse>> onEnd) {
        this.call = call;
        this.onEnd = onEnd;
    }

    /// Waits for the next answer. After a refusal there is none; a new watch may go on from where this one ended.
    public GrpcReply<WatchResponse> next() throws InterruptedException {
        return next(FOREVER).orElseThrow();
    }

    /// Like [#next()], but empty if nothing arrives within the limit.
    public Optional<GrpcReply<WatchResponse>> next(Duration limit) throws InterruptedException {
        return call.next(limit).map(this::read);
    }

    private GrpcReply<WatchResponse> read(Reply reply) {
        return switch (reply) {
            case Reply.Response(var message) -> GrpcReply.of((WatchResponse) message);
            case Reply.Status end
            when end.code().equals("OK") -> GrpcReply.refuse(Code.UNAVAILABLE, "the etcd ended the watch");
            case Reply.Status end -> onEnd.apply(end);
        };
    }

    @Override
    public void close() {
        call.close();
    }
}

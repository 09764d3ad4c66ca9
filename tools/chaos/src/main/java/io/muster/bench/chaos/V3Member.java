package io.muster.bench.chaos;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.check.ClientCall;
import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.Set;

/// Sends each v3 request once to one member. Thread-safe.
final class V3Member implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    // gRPC itself produces these when a connection breaks or a deadline passes.
    private static final Set<String> BROKEN = Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN", "OK");

    private final String url;
    private final V3Channel channel;

    V3Member(String url) {
        this.url = url;
        this.channel = V3Channel.plain(url, TIMEOUT);
    }

    ClientCall call(Message request) throws InterruptedException {
        long invoked = System.nanoTime();
        Result<Message> result = request instanceof LeaseKeepAliveRequest
                ? callOnStream(request)
                : resultOf(channel.call(request).join());
        return new ClientCall(request, invoked, System.nanoTime(), result);
    }

    /// Repeats a read until its outcome is known.
    ClientCall await(Message read) {
        return Eventually.await(
                "a v3 response of " + url, ChaosCluster.RECOVERY_LIMIT, () -> call(read), call -> !call.isUnknown());
    }

    V3Channel.Call open(WatchRequest first) throws InterruptedException {
        return channel.open(first);
    }

    private Result<Message> callOnStream(Message request) throws InterruptedException {
        try (V3Channel.Call call = channel.open(request)) {
            return call.next(TIMEOUT).map(V3Member::resultOf).orElse(V3Error.TIMEOUT.result());
        }
    }

    private static Result<Message> resultOf(V3Channel.Reply reply) {
        return switch (reply) {
            case V3Channel.Reply.Response(Message response) -> Result.of(response);
            case V3Channel.Reply.Status(String code, String text) ->
                new V3Error(BROKEN.contains(code) ? V3Error.Code.UNAVAILABLE : V3Error.Code.valueOf(code), text)
                        .result();
        };
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public String toString() {
        return url;
    }
}

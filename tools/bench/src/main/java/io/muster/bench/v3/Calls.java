package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/// Single calls that prepare a measurement, or end it.
final class Calls {
    static final Duration LIMIT = Duration.ofMinutes(15);

    private Calls() {}

    /// @throws IllegalStateException if the call fails
    static <T extends Message> T call(String url, Message request, Class<T> type) {
        try (V3Channel channel = V3Channel.plain(url, LIMIT)) {
            V3Channel.Reply reply = channel.call(request).join();
            if (reply instanceof V3Channel.Reply.Response(Message response)) {
                return type.cast(response);
            }
            throw new IllegalStateException(
                    url + " rejected " + request.getClass().getSimpleName() + ": " + reply);
        }
    }

    static ResponseHeader header(String url) {
        return call(url, StatusRequest.getDefaultInstance(), StatusResponse.class)
                .getHeader();
    }

    /// A client that sends these requests, and finishes.
    static Load.Client sending(Iterator<? extends Message> requests) {
        return () -> requests.hasNext() ? requests.next() : null;
    }

    /// Waits until a member responds to a linearizable read.
    static void awaitServing(ServerProcess member, String url) {
        var read = List.of(RangeRequest.newBuilder().setKey(KeySet.key(0)).build());
        Eventually.await(member.name() + " to serve", LIMIT, () -> {
            member.requireAlive();
            return Load.run(url, 1, () -> sending(read.iterator()), () -> true).succeeded() == 1;
        });
    }
}

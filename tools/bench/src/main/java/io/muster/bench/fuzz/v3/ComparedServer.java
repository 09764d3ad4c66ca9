package io.muster.bench.fuzz.v3;

import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// One of the two servers, with the last token that it gave to each user.
final class ComparedServer {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final V3Channel channel;
    private final Map<String, String> tokens = new HashMap<>(Map.of(UserRequest.ANONYMOUS, ""));

    ComparedServer(V3Channel channel) {
        this.channel = channel;
    }

    V3Channel.Reply call(UserRequest request) throws InterruptedException {
        if (request.message() instanceof LeaseKeepAliveRequest) {
            try (V3Channel.Call call = open(request)) {
                return next(call);
            }
        }
        V3Channel.Reply reply = channel.call(request.message(), options(request));
        if (request.message() instanceof AuthenticateRequest login
                && reply instanceof V3Channel.Reply.Response(AuthenticateResponse response)) {
            tokens.put(login.getName(), response.getToken());
        }
        return reply;
    }

    V3Channel.Call open(UserRequest request) throws InterruptedException {
        return channel.open(request.message(), options(request));
    }

    static V3Channel.Reply next(V3Channel.Call call) throws InterruptedException {
        return call.next(TIMEOUT).orElse(new V3Channel.Reply.Status("DEADLINE_EXCEEDED", "no response"));
    }

    private V3Channel.Options options(UserRequest request) {
        return new V3Channel.Options(tokens.getOrDefault(request.user(), "invalid.1"), false, TIMEOUT);
    }
}

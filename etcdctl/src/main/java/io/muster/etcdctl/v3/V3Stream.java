package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A streaming call at one member. One thread may send while another reads.
///
/// @param <A> the type of its responses
public final class V3Stream<A extends Message> implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofDays(365L * 100);

    private final V3Channel.Call call;
    private final Class<A> type;
    private final Runnable onFailure;

    V3Stream(V3Channel.Call call, Class<A> type, Runnable onFailure) {
        this.call = call;
        this.type = type;
        this.onFailure = onFailure;
    }

    /// Waits for the next response; null at the regular end of the stream.
    public @Nullable A next() throws CallFailure, InterruptedException {
        return next(FOREVER);
    }

    /// The same, but fails after the timeout.
    public @Nullable A next(Duration timeout) throws CallFailure, InterruptedException {
        Reply reply = call.next(timeout).orElse(null);
        if (reply instanceof Reply.Response response) {
            return type.cast(response.message());
        }
        if (reply instanceof Reply.Status status && status.code().equals("OK")) {
            return null;
        }
        onFailure.run();
        throw reply instanceof Reply.Status status ? CallFailure.of(status) : CallFailure.timeout();
    }

    /// Sends a request. If the stream has ended, [#next] reports why.
    public void send(Message request) throws InterruptedException {
        call.send(request);
    }

    @Override
    public void close() {
        call.close();
    }
}

package io.muster.bench.v3;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Adds each call of a client that gets a response to a [Timeline].
final class TimedClient implements Load.Client {
    private final Load.Client client;
    private final Timeline calls;
    private long start;

    TimedClient(Load.Client client, Timeline calls) {
        this.client = client;
        this.calls = calls;
    }

    @Override
    public @Nullable Message next() {
        start = System.nanoTime();
        return client.next();
    }

    @Override
    public boolean accepts(ByteBuffer response) throws IOException {
        calls.add(start, System.nanoTime());
        return client.accepts(response);
    }
}

package io.muster.bench.v3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;

/// Puts that every watch receives. The writers wait for the watches, so the result is a rate that can be sustained.
final class FanOut implements GrpcConnection.Listener {
    private static final int WRITERS = 64;

    private long acknowledged;
    private long ended;

    /// @param length from the first put until the last event
    record Result(long events, Duration length) {}

    private FanOut() {}

    /// Writes for some time, and waits until each watch has received each put.
    ///
    /// @param watches the number of watchers, which all follow the keys
    /// @param ahead how many puts may be undelivered
    /// @throws IllegalStateException if a put fails, or there are too many events
    static Result run(
            GrpcLoop loop, String url, KeySet keys, Watchers watchers, int watches, int ahead, Duration length)
            throws IOException {
        FanOut puts = new FanOut();
        GrpcConnection connection = loop.connect(url);
        Load.Client putter = keys.putter();
        long before = watchers.events();
        long start = System.nanoTime();
        long sent = 0;
        while (sent == 0 || System.nanoTime() - start < length.toNanos()) {
            long next = ++sent;
            loop.pollUntil(
                    () -> next - puts.ended <= WRITERS && next - (watchers.events() - before) / watches <= ahead);
            connection.open("/etcdserverpb.KV/Put", puts).sendLast(Objects.requireNonNull(putter.next()));
        }
        long all = sent;
        loop.pollUntil(() -> puts.ended == all && watchers.events() - before >= all * watches);
        long events = watchers.events() - before;
        if (events != all * watches) {
            throw new IllegalStateException(watches + " watches received " + events + " events for " + all + " puts");
        }
        return new Result(events, Duration.ofNanos(System.nanoTime() - start));
    }

    @Override
    public void onMessage(ByteBuffer message) {
        acknowledged++;
    }

    @Override
    public void onEnd() {
        if (++ended > acknowledged) {
            throw new IllegalStateException("a put failed, so the number of events is unknown");
        }
    }
}

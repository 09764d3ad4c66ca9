package io.muster.api.v3;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.member.TestCluster;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/// The client's side of a streaming call.
public final class TestStream<Q, A extends Message> implements V3Responses<A>, AutoCloseable {
    private final BlockingQueue<A> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Optional<V3Error>> end = new CompletableFuture<>();
    private final Runnable disconnect;
    private volatile Runnable onReady = () -> {};
    private volatile boolean ready = true;
    private volatile Consumer<V3Reply<A>> transport = reply -> received.add(reply.takeWhole());
    private final V3Requests<Q> requests;

    TestStream(Function<V3Responses<A>, V3Requests<Q>> open, Runnable disconnect) {
        this.disconnect = disconnect;
        this.requests = open.apply(this);
    }

    public void request(Q message) {
        TestCluster.await(requests.take(message).toCompletableFuture().thenApply(_ -> true));
    }

    public void halfClose() {
        requests.halfClosed();
    }

    /// Waits for the next response.
    public A next() {
        TestCluster.eventually("a response", () -> !received.isEmpty() || end.isDone());
        assertFalse(received.isEmpty(), () -> "the call ended: " + end.join());
        return received.remove();
    }

    /// Waits for the next response, or the error that ends the call.
    public Result<A> nextOrError() {
        TestCluster.eventually("a response", () -> !received.isEmpty() || end.isDone());
        return received.isEmpty() ? end.join().orElseThrow().result() : Result.of(received.remove());
    }

    /// The responses that have arrived and were not taken yet.
    public List<A> drain() {
        List<A> all = new ArrayList<>();
        received.drainTo(all);
        return all;
    }

    /// Waits for the end of the call, and returns its error.
    public Optional<V3Error> awaitEnd() {
        return TestCluster.await(end);
    }

    public boolean hasEnded() {
        return end.isDone();
    }

    /// Passes later replies to `holder` instead, who must release them.
    public void divert(Consumer<V3Reply<A>> holder) {
        transport = holder;
    }

    /// Ends [#divert].
    public void restoreTransport() {
        transport = reply -> received.add(reply.takeWhole());
    }

    /// Sets whether the client reads.
    public void setReady(boolean reads) {
        ready = reads;
        if (reads) {
            onReady.run();
        }
    }

    @Override
    public void close() {
        disconnect.run();
    }

    @Override
    public void send(V3Reply<A> reply) {
        transport.accept(reply);
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void onReady(Runnable task) {
        onReady = task;
    }

    @Override
    public void complete() {
        end.complete(Optional.empty());
        close();
    }

    @Override
    public void fail(V3Error error) {
        end.complete(Optional.of(error));
        close();
    }
}

package io.muster.keyspace.server.simulation;

import com.google.protobuf.Message;
import io.muster.api.clients.Caller;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The transport of one v3 call, for a client without credentials.
final class SimulatedCall implements V3Client, V3Responses<Message> {
    private final Consumer<Result<? extends Message>> responses;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<V3Requests<Message>> handler = new CompletableFuture<>();
    private CompletableFuture<V3Requests<Message>> idleHandler = handler;
    private Runnable onReady = () -> {};
    private boolean stalled;

    SimulatedCall(Consumer<Result<? extends Message>> responses) {
        this.responses = responses;
    }

    void opened(V3Requests<Message> requests) {
        handler.complete(requests);
    }

    void request(Message message) {
        idleHandler = idleHandler.thenCompose(requests -> requests.take(message).thenApply(_ -> requests));
    }

    void halfClose() {
        var _ = idleHandler.thenAccept(V3Requests::halfClosed);
    }

    /// Sets whether the client seems to have stopped reading.
    void stall(boolean stall) {
        boolean resumes = stalled && !stall;
        stalled = stall;
        if (resumes) {
            onReady.run();
        }
    }

    boolean isEnded() {
        return ended.isDone();
    }

    @Override
    public void send(V3Reply<Message> reply) {
        Message message = reply.takeWhole();
        if (!isEnded()) {
            responses.accept(Result.of(message));
        }
    }

    @Override
    public boolean isReady() {
        return !stalled;
    }

    @Override
    public void onReady(Runnable task) {
        onReady = task;
    }

    @Override
    public void complete() {
        ended.complete(null);
    }

    @Override
    public void fail(V3Error error) {
        if (!isEnded()) {
            responses.accept(error.result());
            complete();
        }
    }

    @Override
    public @Nullable String token() {
        return null;
    }

    @Override
    public Caller caller() {
        return Caller.anonymous("127.0.0.1");
    }

    @Override
    public boolean viaGateway() {
        return false;
    }

    @Override
    public boolean requiresLeader() {
        return false;
    }

    @Override
    public ResponseMemory memory() {
        // Larger responses take the path of streamed ones.
        return bytes -> bytes > 200 ? ResponseMemory.FULL : null;
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended;
    }
}

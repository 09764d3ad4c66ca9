package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.Shortage;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets gRPC read each message of a call once it has its memory. Until then gRPC consumes nothing, so the stream's
/// window stops the client. For the connection's thread.
final class MessageIntake implements AutoCloseable {
    // The best ratio of the deflate format.
    private static final int INFLATION_MAX = 1032;

    private static final int DECLARED_BYTES = 64;

    private final Transport transport;
    private final RequestMemory memory;
    private final int messageBytes;
    private final boolean unary;
    private final FrameScanner messages = FrameScanner.ofMessages(this::declared);

    // The messages that need memory, and that gRPC may not read yet.
    private final Queue<Declared> ahead = new ArrayDeque<>(0);

    // The call, while it wants a message that gRPC may not read yet.
    private @Nullable ServerCall<?, ?> asking;

    // Of the next message, until it is served.
    private RequestMemory.@Nullable Claim claim;
    private long reservedBytes;
    private long admitted;
    private boolean ended;
    private boolean closed;

    /// The HTTP/2 stream of the call.
    interface Transport {
        /// Runs a task on the connection's thread, and then flushes. For any thread.
        void schedule(Runnable task);

        /// Lets the client send this many more bytes at once.
        void expect(int bytes);

        /// Reports that gRPC may have read frames that had waited.
        void resumed();

        void refuse(Refusal refusal);
    }

    /// @param start the offset of its first byte in the stream
    private record Declared(long index, long start, long length, boolean compressed) {}

    MessageIntake(Transport transport, GrpcPort.Limits limits, boolean unary) {
        this.transport = transport;
        this.memory = limits.requests();
        this.messageBytes = limits.messageBytes();
        this.unary = unary;
    }

    FrameScanner messages() {
        return messages;
    }

    /// Asks for the next message of a call.
    void request(ServerCall<?, ?> call) {
        asking = call;
        advance();
    }

    /// Continues after [#messages] has scanned a frame.
    ///
    /// @param last whether the frame ends the request
    void received(int bytes, boolean last) {
        ended |= last;
        if (claim != null) {
            claim.received(bytes);
        }
        advance();
    }

    /// Whether the call waits for the beginning of a message, and not for memory.
    boolean awaitsClient() {
        return asking != null && claim == null;
    }

    /// The number of messages that gRPC may read.
    long admitted() {
        return admitted;
    }

    /// What remains to be counted of frames of this size, beside the memory of the next message.
    long unreserved(long frameBytes) {
        return Math.max(0, frameBytes - reservedBytes) + (long) ahead.size() * DECLARED_BYTES;
    }

    /// Parses a message once that has its memory too, which it keeps until the server's stage completes.
    ///
    /// @return completes with that stage, and with false if the message is not served
    <Q extends MessageLite> CompletionStage<Boolean> serve(
            EncodedRequest<Q> encoded, Function<Q, CompletionStage<?>> server, Consumer<Refusal> refuse) {
        RequestMemory.Claim held = claim == null ? memory.claim() : claim;
        claim = held;
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        whenResized(held.resize(encoded.heapBytes()), shortage -> {
            claim = null;
            reservedBytes = 0;
            Q message = closed || shortage.isPresent() ? null : encoded.parse();
            if (message == null) {
                held.close();
                if (!closed) {
                    refuse.accept(shortage.map(this::refusal).orElseGet(encoded::refusal));
                }
                served.complete(false);
            } else {
                hold(held, server, message, served);
            }
        });
        return served;
    }

    /// Leaves the queue. A message that is being served keeps its memory.
    @Override
    public void close() {
        closed = true;
        asking = null;
        if (claim != null) {
            claim.close();
        }
    }

    private static <Q> void hold(
            RequestMemory.Claim held,
            Function<Q, CompletionStage<?>> server,
            Q message,
            CompletableFuture<Boolean> served) {
        CompletionStage<?> stage;
        try {
            stage = server.apply(message);
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedFuture(e);
        }
        var _ = stage.whenComplete((_, fault) -> {
            held.close();
            if (fault == null) {
                served.complete(true);
            } else {
                served.completeExceptionally(fault);
            }
        });
    }

    private void declared(long length, boolean compressed) {
        if (memory.waits() && (compressed || length > Allowance.FREE_BYTES) && !(unary && messages.completed() > 0)) {
            ahead.add(new Declared(messages.completed(), messages.boundary(), length, compressed));
        }
    }

    private void advance() {
        if (closed || !awaitsClient()) {
            return;
        }
        Declared next = ahead.peek();
        boolean complete = messages.completed() > admitted;
        if (!memory.waits() || (ended && !complete)) {
            admit();
        } else if (next == null || next.index() > admitted) {
            if (complete) {
                admit();
            }
        } else if (complete || messages.scanned() - next.start() > Allowance.FREE_BYTES) {
            // Not earlier, so that a client gets no memory by only declaring a length.
            reserve(ahead.remove());
        }
    }

    private void reserve(Declared message) {
        RequestMemory.Claim wanted = memory.claim();
        claim = wanted;
        var turn = message.compressed()
                ? wanted.resizeForAtMost(Math.min(messageBytes, message.length() * INFLATION_MAX))
                : wanted.resize(message.length());
        whenResized(turn, shortage -> {
            if (closed) {
                return;
            }
            if (shortage.isPresent()) {
                transport.refuse(refusal(shortage.get()));
                return;
            }
            // With the overhead of frames of an ordinary size.
            reservedBytes = message.length() + message.length() / 64;
            if (messages.completed() == message.index()) {
                transport.expect((int) message.length());
            }
            wanted.arriving(slow -> transport.schedule(() -> {
                if (wanted.equals(claim) && !closed) {
                    transport.refuse(refusal(slow));
                }
            }));
            admit();
        });
    }

    private void admit() {
        ServerCall<?, ?> call = asking;
        if (call != null) {
            asking = null;
            admitted++;
            // A unary call also needs the news that there is no second message.
            call.request(unary ? 2 : 1);
        }
    }

    private void whenResized(CompletableFuture<Optional<Shortage>> turn, Consumer<Optional<Shortage>> then) {
        if (turn.isDone()) {
            then.accept(turn.join());
        } else {
            var _ = turn.thenAccept(outcome -> transport.schedule(() -> {
                then.accept(outcome);
                transport.resumed();
            }));
        }
    }

    // etcd's clients resume a stream only after UNAVAILABLE.
    private Refusal refusal(Shortage shortage) {
        return new Refusal(
                shortage.temporary() && !unary ? Code.UNAVAILABLE : Code.RESOURCE_EXHAUSTED, shortage.text());
    }
}

package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.ProgressCheck.Awaiting;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.RequestStages;
import io.muster.common.admission.Shortage;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes each message of a call through the [RequestStages]. Its frames wait in [ArrivedFrames], and may be read
/// only once the message is complete and has room on the heap. Until the message has its memory of arrival, the
/// stream's window stops the client. For the connection's thread.
final class MessageIntake implements AutoCloseable {
    // The best ratio of the deflate format.
    private static final int INFLATION_MAX = 1032;

    private static final int DECLARED_BYTES = 64;
    private static final int PREFIX_BYTES = 5;

    private static final Shortage BLOCKING = new Shortage(
            "this server has no memory for the request yet, and other requests of its connection stand still behind it;"
                    + " try again later or use another server",
            true);

    private final Transport transport;
    private final RequestStages memory;
    private final int messageBytes;
    private final boolean unary;
    private final FrameScanner messages = FrameScanner.ofMessages(this::declared);

    // The messages that need memory, and that may not be read yet.
    private final Queue<Declared> ahead = new ArrayDeque<>(0);

    // Whether the call wants a message that may not be read yet.
    private boolean asking;

    // The next message, until it is on the heap.
    private @Nullable Arrival arrival;

    // The heap of the next message, until it is served.
    private RequestMemory.@Nullable Claim claim;
    private long admitted;
    private boolean ended;
    private boolean closed;

    /// The HTTP/2 stream of the call.
    interface Transport {
        /// The same object for all calls of a connection.
        Object connection();

        /// Runs a task on the connection's thread, and then flushes. For any thread.
        void schedule(Runnable task);

        /// Lets the client send this many more bytes at once.
        void expect(int bytes);

        /// Rejects the calls of this connection that are held back; false if there are none.
        boolean rejectHeldBack();

        /// Gives the call the messages that are admitted and complete.
        void deliver();

        void refuse(Refusal refusal);
    }

    /// A message whose prefix has arrived.
    ///
    /// @param start the offset of its first byte in the stream
    private record Declared(long index, long start, long length, boolean compressed) {
        long end() {
            return start + PREFIX_BYTES + length;
        }
    }

    private enum Stage {
        QUEUED,
        ARRIVING,
        ARRIVED
    }

    private static final class Arrival {
        final Declared message;
        final RequestMemory.Claim claim;
        Stage stage = Stage.QUEUED;

        // How often the message got more time, and the offset that it must reach to get more again.
        int extensions;
        long extensibleAt;

        Arrival(Declared message, RequestMemory.Claim claim) {
            this.message = message;
            this.claim = claim;
        }
    }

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
    void request() {
        asking = true;
        advance();
    }

    /// Continues after [#messages] has scanned a frame.
    ///
    /// @param last whether the frame ends the request
    void received(int bytes, boolean last) {
        ended |= last;
        if (arrival != null && arrival.stage == Stage.ARRIVING) {
            arrival.claim.received(bytes);
            proceed(arrival);
        } else {
            advance();
        }
    }

    /// Whether the call waits for its client, and not for memory.
    boolean awaitsClient() {
        return asking && (arrival == null || arrival.stage == Stage.ARRIVING);
    }

    /// What the client timeout applies to. A large message may take long, like a body, as long as it advances.
    Awaiting awaited() {
        return hasArrival() ? Awaiting.BODY : Awaiting.HEAD;
    }

    /// Whether the next message has its memory of arrival.
    boolean hasArrival() {
        return arrival != null && arrival.stage != Stage.QUEUED;
    }

    /// Whether that memory covers the frame that was scanned last, which then belongs outside the heap.
    boolean coversFrame() {
        return arrival != null && hasArrival() && messages.scanned() <= arrival.message.end();
    }

    /// Whether the client may not send the rest of the next message yet.
    boolean isHeldBack() {
        return !closed && arrival != null && !hasArrival() && messages.scanned() < arrival.message.end();
    }

    /// Ends the call if it is held back, and gives it more time if it is arriving.
    void unblockConnection() {
        if (isHeldBack()) {
            transport.refuse(refusal(BLOCKING));
        } else if (arrival != null && arrival.stage == Stage.ARRIVING && messages.scanned() >= arrival.extensibleAt) {
            arrival.extensions++;
            arrival.extensibleAt = messages.scanned() + ReceiveWindows.STREAM_BYTES;
            watch(arrival);
        }
    }

    /// The number of messages that may be read.
    long admitted() {
        return admitted;
    }

    /// The memory of the notes on further messages.
    long heapBytes() {
        return (long) ahead.size() * DECLARED_BYTES;
    }

    /// Parses a message once that has its memory too, which it keeps until the server's stage completes.
    ///
    /// @return completes with that stage, and with false if the message is not served
    <Q extends MessageLite> CompletionStage<Boolean> serve(
            EncodedRequest<Q> encoded, Function<Q, CompletionStage<?>> server, Consumer<Refusal> refuse) {
        releaseArrival();
        RequestMemory.Claim held = claim == null ? memory.heap().claim(transport.connection()) : claim;
        claim = held;
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        whenResized(held.resize(encoded.heapBytes()), shortage -> {
            claim = null;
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
        asking = false;
        ahead.clear();
        releaseArrival();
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
        if (memory.waits() && (compressed || length > Allowance.FREE_BYTES)) {
            ahead.add(new Declared(messages.completed(), messages.boundary(), length, compressed));
        }
    }

    private void advance() {
        if (closed || !asking || arrival != null) {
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
        Arrival next = new Arrival(message, memory.arrival().claim(transport.connection()));
        arrival = next;
        whenGranted(memory.reserve(next.claim, message.length()), () -> {
            next.stage = Stage.ARRIVING;
            watch(next);
            proceed(next);
        });
    }

    private void watch(Arrival next) {
        int extensions = next.extensions;
        next.claim.arriving(slow -> transport.schedule(() -> {
            boolean current = !closed && next.stage == Stage.ARRIVING && next.extensions == extensions;
            if (current && (messages.scanned() < next.extensibleAt || !transport.rejectHeldBack())) {
                transport.refuse(refusal(slow));
            }
        }));
    }

    private void proceed(Arrival next) {
        Declared message = next.message;
        long missing = message.end() - messages.scanned();
        // A unary call is served only when its client has ended the request.
        if (!ended && (missing > 0 || unary)) {
            transport.expect((int) Math.max(0, missing));
            return;
        }
        next.stage = Stage.ARRIVED;
        next.claim.arrived();
        if (missing > 0) {
            admit(); // the transport reports the truncated message
            return;
        }
        claim = memory.heap().claim(transport.connection());
        whenGranted(
                message.compressed()
                        ? claim.resizeForAtMost(Math.min(messageBytes, message.length() * INFLATION_MAX))
                        : claim.resize(message.length()),
                this::admit);
    }

    private void releaseArrival() {
        if (arrival != null) {
            arrival.claim.close();
            arrival = null;
        }
    }

    private void whenGranted(CompletableFuture<Optional<Shortage>> turn, Runnable then) {
        whenResized(turn, shortage -> {
            if (!closed) {
                shortage.map(this::refusal).ifPresentOrElse(transport::refuse, then);
            }
        });
    }

    private void admit() {
        if (asking) {
            asking = false;
            admitted++;
            transport.deliver();
        }
    }

    private void whenResized(CompletableFuture<Optional<Shortage>> turn, Consumer<Optional<Shortage>> then) {
        if (turn.isDone()) {
            then.accept(turn.join());
        } else {
            var _ = turn.thenAccept(outcome -> transport.schedule(() -> then.accept(outcome)));
        }
    }

    // etcd's clients resume a stream only after UNAVAILABLE.
    private Refusal refusal(Shortage shortage) {
        return new Refusal(
                shortage.temporary() && !unary ? Code.UNAVAILABLE : Code.RESOURCE_EXHAUSTED, shortage.text());
    }
}

package io.muster.grpc.client;

import com.google.protobuf.ByteString;
import io.muster.common.admission.Allowance;
import io.muster.common.net.Deadline;
import io.muster.grpc.Code;
import io.muster.grpc.Outgoing;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.V3Channel.Reply.Status;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A call of a [RelayChannel]. A response of any size passes through it in slices: the member may send one
/// window ahead of what the proxy's client has taken. One thread may send while another reads.
public final class RelayedCall extends MultiplexedCall implements AutoCloseable {
    static final int WINDOW = 64 << 10;

    // A response up to this size is passed on when it is complete. It fits the window with what is not granted yet.
    private static final int WHOLE_BYTES = WINDOW / 2;
    private static final int GRANT_BYTES = WINDOW / 4;
    private static final Status CLOSED = new Status("CANCELLED", "the call has ended");
    private static final Refusal TRUNCATED = new Refusal(Code.INTERNAL, "the member's last response is incomplete");

    private final CallMultiplexer connection;
    private final boolean unary;
    private final Allowance memory;

    // Guarded by this.
    private ByteString received = ByteString.EMPTY;
    private int ungranted;
    private boolean passing;
    private @Nullable Status status;

    RelayedCall(CallMultiplexer connection, boolean unary, Allowance memory) {
        this.connection = connection;
        this.unary = unary;
        this.memory = memory;
    }

    /// Whether the connection took no more calls, so that certainly nothing has reached the member.
    public boolean isUnsent() {
        return stream == 0;
    }

    /// Sends a request as fast as the member takes it. If the call ends meanwhile, [#failure] tells why.
    ///
    /// @param last whether no request follows
    public void send(ByteString request, boolean last) throws InterruptedException {
        ByteString all = ByteString.copyFrom(ByteBuffer.allocate(PREFIX_BYTES).putInt(1, request.size()))
                .concat(request);
        for (int start = 0; start < all.size() && !hasEnded(); start += FrameSocket.MAX_PAYLOAD) {
            int end = Math.min(all.size(), start + FrameSocket.MAX_PAYLOAD);
            connection.awaitRoom();
            connection.send(
                    this, all.substring(start, end).asReadOnlyByteBuffer(), last && end == all.size(), Deadline.NONE);
        }
    }

    public void halfClose() {
        connection.halfClose(this);
    }

    /// Waits until the previous response is closed and the next one has begun; empty at the end of the call.
    public synchronized Optional<Outgoing.Sliced> next() throws InterruptedException {
        while (passing) {
            wait();
        }
        if (!awaitBytes(PREFIX_BYTES)) {
            return Optional.empty();
        }
        ByteBuffer prefix = received.substring(0, PREFIX_BYTES).asReadOnlyByteBuffer();
        boolean compressed = prefix.get() != 0;
        int size = prefix.getInt();
        if (compressed || size < 0) {
            status = new Status("INTERNAL", "the member's response is compressed or too large");
            return Optional.empty();
        }
        if (size <= WHOLE_BYTES && !awaitBytes(PREFIX_BYTES + size)) {
            return Optional.empty();
        }
        var _ = take(PREFIX_BYTES);
        passing = true;
        return Optional.of(new Response(size));
    }

    /// The status after [#next] has reported the end; empty for success.
    public synchronized Optional<Refusal> failure() {
        if (status != null && !status.code().equals("OK")) {
            return Optional.of(new Refusal(Code.valueOf(status.code()), status.text()));
        }
        return received.isEmpty() ? Optional.empty() : Optional.of(TRUNCATED);
    }

    /// Cancels the call, unless it has ended.
    @Override
    public void close() {
        connection.cancel(this, CLOSED);
    }

    @Override
    int receive(ByteBuffer content, int frameBytes) {
        if (!memory.grow(content.remaining())) {
            // etcd's clients resume a stream only after UNAVAILABLE.
            connection.cancel(
                    this,
                    unary
                            ? new Status(
                                    "RESOURCE_EXHAUSTED",
                                    "the request was executed, but the proxy has no memory for its response;"
                                            + " repeat it later only if it is a read")
                            : new Status("UNAVAILABLE", memory.refusal()));
            return 0;
        }
        int padding = frameBytes - content.remaining();
        synchronized (this) {
            received = received.concat(ByteString.copyFrom(content));
            notifyAll();
        }
        return padding;
    }

    @Override
    synchronized void end(Status last) {
        status = status == null ? last : status;
        notifyAll();
    }

    // A member that stops cancels its calls. The client's deadline passes at the proxy before it does at the member.
    @Override
    Status afterReset(int error) {
        Status reset = super.afterReset(error);
        return error == CallStatus.CANCEL ? new Status("UNAVAILABLE", reset.text()) : reset;
    }

    private synchronized boolean hasEnded() {
        return status != null;
    }

    private synchronized boolean awaitBytes(int bytes) throws InterruptedException {
        while (received.size() < bytes && status == null) {
            wait();
        }
        return received.size() >= bytes;
    }

    private synchronized ByteString take(int max) {
        ByteString slice = received.substring(0, Math.min(max, received.size()));
        received = received.substring(slice.size());
        ungranted += slice.size();
        memory.shrink(slice.size());
        return slice;
    }

    private synchronized int takeGrant() {
        int grant = ungranted >= GRANT_BYTES ? ungranted : 0;
        ungranted -= grant;
        return grant;
    }

    private final class Response implements Outgoing.Sliced {
        private final int size;

        // Guarded by the call.
        private int passed;
        private boolean closed;

        Response(int size) {
            this.size = size;
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public ByteString next(int max) {
            ByteString slice;
            synchronized (RelayedCall.this) {
                slice = take(Math.min(max, size - passed));
                passed += slice.size();
            }
            int grant = takeGrant();
            if (grant > 0) {
                connection.grant(RelayedCall.this, grant);
            }
            return slice;
        }

        @Override
        public CompletionStage<Optional<Refusal>> load() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return awaitBytes(1) ? Optional.empty() : failure().or(() -> Optional.of(TRUNCATED));
                        } catch (InterruptedException e) {
                            return Optional.of(TRUNCATED);
                        }
                    },
                    Thread::startVirtualThread);
        }

        @Override
        public boolean isInMemory() {
            return size <= WHOLE_BYTES;
        }

        // The rest of a dropped response must not be read as the next one, so the reader waits until it is interrupted.
        @Override
        public void close() {
            synchronized (RelayedCall.this) {
                if (!closed && passed == size) {
                    closed = true;
                    passing = false;
                    RelayedCall.this.notifyAll();
                }
            }
        }
    }
}

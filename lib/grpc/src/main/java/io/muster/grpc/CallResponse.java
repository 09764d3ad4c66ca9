package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The server's side of one call: its headers, its status and its end. For the connection's thread; the caller flushes.
final class CallResponse {
    private final StreamWriter writer;
    private final Http2Stream stream;
    private IntConsumer onEnd = _ -> {};
    private @Nullable Future<?> deadline;
    // Of a call that its client leaves before it has a status.
    private int outcome = Code.CANCELLED.number();
    private boolean begun;
    private boolean closed;
    private boolean ended;

    CallResponse(StreamWriter writer, Http2Stream stream) {
        this.writer = writer;
        this.stream = stream;
    }

    StreamWriter writer() {
        return writer;
    }

    Http2Stream stream() {
        return stream;
    }

    /// Sets who hears gRPC's number for the outcome, once the socket has accepted the status or the call is cancelled.
    void onEnd(IntConsumer listener) {
        onEnd = listener;
        if (ended) {
            listener.accept(outcome);
        }
    }

    /// Sets the timer that is cancelled at the end.
    void deadline(Future<?> timer) {
        deadline = timer;
    }

    /// Whether messages can still follow.
    boolean isOpen() {
        return !closed && !ended && StreamWriter.isOpen(stream);
    }

    /// Writes the headers, unless they have been written. Returns [#isOpen].
    boolean begin() {
        if (!begun && isOpen()) {
            begun = true;
            var _ = writer.writeHeaders(stream, CallHeaders.RESPONSE, false);
        }
        return isOpen();
    }

    /// Writes the only message, and the status of success.
    void succeed(MessageLite message) {
        if (begin()) {
            writer.write(stream, message);
            close(null);
        }
    }

    /// Writes the status after the messages so far, unless the call has one.
    ///
    /// @param refusal null for success
    void close(@Nullable Refusal refusal) {
        if (isOpen()) {
            closed = true;
            outcome = refusal == null ? 0 : refusal.code().number();
            var _ = writer.writeHeaders(stream, CallHeaders.trailers(refusal, begun), true)
                    .addListener(_ -> end());
        }
    }

    /// Ends the call because its stream is closed. After a status, it ends when the response has left the memory.
    void streamClosed() {
        if (!closed) {
            end();
        }
    }

    /// Ends the call now.
    void end() {
        if (!ended) {
            ended = true;
            if (deadline != null) {
                deadline.cancel(false);
            }
            onEnd.accept(outcome);
        }
    }
}

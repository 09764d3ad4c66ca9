package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ProgressCheck;
import io.muster.common.admission.ProgressCheck.Awaiting;
import io.muster.common.admission.ProgressCheck.Sample;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The input that one HTTP/2 stream holds in memory, and its progress. For the connection's thread.
final class StreamUsage implements MessageIntake.Transport, AutoCloseable {
    // The objects around each header and each frame. A client chooses how small they are.
    private static final int OVERHEAD_BYTES = 128;

    private final Http2Connection connection;
    private final Http2Stream stream;
    private final boolean unary;
    private final Allowance input;
    private final StreamGuard guard;
    private final MessageIntake intake;
    private final FrameScanner messages;
    private final ProgressCheck progress = new ProgressCheck();
    private final Queue<Frames> unread = new ArrayDeque<>(1);
    private long headerBytes;
    private long frameBytes;
    private long incompleteBytes;
    private long boundary;
    private long granted;
    private Calls.@Nullable Working call;
    private boolean refused;

    /// Frames that gRPC drops when it has read up to `end`.
    private record Frames(long end, long bytes) {}

    /// @param unary whether the request is complete only when the client ends it
    StreamUsage(Http2Connection connection, int id, boolean unary, GrpcPort.Limits limits, StreamGuard guard) {
        this.connection = connection;
        this.stream = connection.stream(id);
        this.unary = unary;
        this.input = new Allowance(limits.bodyBytes());
        this.guard = guard;
        this.intake = new MessageIntake(this, limits, unary);
        this.messages = intake.messages();
    }

    MessageIntake intake() {
        return intake;
    }

    /// Counts the headers until the stream ends; false if they exceed the budget.
    boolean admit(Http2Headers headers) {
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            headerBytes += header.getKey().length() + header.getValue().length() + OVERHEAD_BYTES / 2;
        }
        return isCovered();
    }

    /// Whether the budget has room for the input that is on the heap.
    boolean isCovered() {
        return input.cover(heapBytes());
    }

    /// Finds the messages in a DATA frame.
    void scan(ByteBuf data) {
        boundary = messages.boundary();
        messages.scan(data);
    }

    /// Counts the frame that was scanned last, until gRPC has read every message in it.
    void count(ByteBuf data) {
        long bytes = OVERHEAD_BYTES + (intake.coversFrame() ? 0L : data.readableBytes());
        frameBytes += bytes;
        if (!messages.isWithinFrame()) {
            unread.add(new Frames(messages.boundary(), incompleteBytes + bytes));
            incompleteBytes = 0;
        } else if (messages.boundary() > boundary) {
            unread.add(new Frames(messages.boundary(), incompleteBytes));
            incompleteBytes = bytes;
        } else {
            incompleteBytes += bytes;
        }
    }

    @Override
    public void schedule(Runnable task) {
        guard.writer().schedule(task);
    }

    @Override
    public void expect(int bytes) {
        if (guard.windows().expect(stream, bytes)) {
            schedule(() -> {}); // flushes
        }
    }

    @Override
    public boolean rejectHeldBack() {
        return guard.rejectHeldBack();
    }

    @Override
    public void resumed() {
        if (stream.state() != Http2Stream.State.CLOSED) {
            releaseReadFrames(!stream.state().remoteSideOpen());
        }
    }

    void servedBy(Calls.Working working) {
        call = working;
    }

    /// Ends the call with a status. One that nobody serves is ending already.
    @Override
    public void refuse(Refusal refusal) {
        if (!refused && intake.hasArrival()) {
            // gRPC keeps the frames until the stream ends, but they count no longer.
            guard.resetSoon(stream.id());
        }
        refused = true;
        intake.close();
        if (call != null) {
            call.refuse(refusal);
        }
    }

    /// Whether further input is discarded.
    boolean isRefused() {
        return refused;
    }

    boolean isUnary() {
        return unary;
    }

    long longestMessage() {
        return messages.longest();
    }

    /// @param last whether the client has just ended its request
    void releaseReadFrames(boolean last) {
        // gRPC keeps a unary message until the client ends the request.
        if (!unary || last) {
            long read = messages.scanned() - unreadBytes();
            while (!unread.isEmpty() && unread.element().end() <= read) {
                frameBytes -= unread.remove().bytes();
            }
        }
        long surplus = input.held() - heapBytes();
        if (surplus > 0) {
            input.shrink(surplus);
        }
    }

    /// Records that the client has enlarged this stream's window.
    void granted(int bytes) {
        granted += bytes;
    }

    /// Whether the client has neither completed its message nor read the response since the previous call.
    boolean isTooSlow(GrpcPort.Limits limits) {
        Http2RemoteFlowController output = connection.remote().flowController();
        long sent = output.initialWindowSize() + granted - output.windowSize(stream);
        Awaiting awaiting = awaitsClient(limits.policy().strict()) ? intake.awaited() : Awaiting.NOTHING;
        // A client that takes its events slowly opens the window only now and then.
        boolean mustRead = unary
                || limits.policy().strict()
                || (call != null && call.mustRead())
                || isHalfFull(limits.responseBytes());
        boolean writing = mustRead && output.hasFlowControlled(stream);
        long steps = messages.completed() + intake.admitted();
        boolean patient = !limits.policy().strict() && !isHalfFull(limits.responseBytes());
        return progress.isTooSlow(
                new Sample(awaiting, steps, messages.scanned(), writing, sent), limits.timeout(), patient);
    }

    @Override
    public void close() {
        intake.close();
        input.close();
    }

    private long heapBytes() {
        return headerBytes + frameBytes + intake.heapBytes();
    }

    // While the server has not read what arrived, the client may be waiting for its window.
    private boolean awaitsClient(boolean strict) {
        boolean incomplete = stream.state().remoteSideOpen() && (unary || messages.isWithinFrame());
        // gRPC keeps a streaming call that its client has ended without a message.
        boolean empty = (strict || unary) && messages.completed() == 0;
        return (incomplete || empty) && (unreadBytes() == 0 || intake.awaitsClient());
    }

    private static boolean isHalfFull(Budget budget) {
        return budget.used() > budget.most() / 2;
    }

    private int unreadBytes() {
        return connection.local().flowController().unconsumedBytes(stream);
    }
}

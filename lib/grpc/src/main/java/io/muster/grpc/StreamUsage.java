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
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The input that one HTTP/2 stream holds in memory until its call takes it, and its progress. For the connection's
/// thread.
final class StreamUsage implements MessageIntake.Transport, AutoCloseable {
    private static final int HEADER_OVERHEAD_BYTES = 64;
    private static final Refusal TRUNCATED = new Refusal(Code.INTERNAL, "unexpected EOF");
    private static final Refusal SECOND_MESSAGE =
            new Refusal(Code.INTERNAL, "cardinality violation: this method takes only one message");

    private final Http2Connection connection;
    private final Http2Stream stream;
    private final boolean unary;
    private final GrpcPort.Limits limits;
    private final Allowance input;
    private final StreamGuard guard;
    private final CallResponse response;
    private final MessageIntake intake;
    private final FrameScanner messages;
    private final ArrivedFrames frames = new ArrivedFrames();
    private @Nullable ProgressCheck progress;
    private long headerBytes;
    // The bytes for which the client has not got its window back.
    private long heldBytes;
    private long delivered;
    private long granted;
    private Calls.@Nullable Working call;
    private boolean ended;
    private boolean delivering;
    private boolean discarding;

    /// @param unary whether the request is complete only when the client ends it
    StreamUsage(Http2Connection connection, int id, boolean unary, GrpcPort.Limits limits, StreamGuard guard) {
        this.connection = connection;
        this.stream = connection.stream(id);
        this.unary = unary;
        this.limits = limits;
        this.input = new Allowance(limits.bodyBytes());
        this.guard = guard;
        this.response = new CallResponse(guard.writer(), stream);
        this.intake = new MessageIntake(this, limits, unary);
        this.messages = intake.messages();
    }

    /// The limits of the stream's connection.
    GrpcPort.Limits limits() {
        return limits;
    }

    @Override
    public Object connection() {
        return connection;
    }

    MessageIntake intake() {
        return intake;
    }

    CallResponse response() {
        return response;
    }

    Calls.@Nullable Working call() {
        return call;
    }

    long headerBytes() {
        return headerBytes;
    }

    boolean isUnary() {
        return unary;
    }

    /// Counts the headers until the stream ends; false if they exceed the budget.
    boolean admit(Http2Headers headers) {
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            headerBytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return input.cover(heapBytes());
    }

    /// Gives the messages to a call, and asks for the first one.
    void servedBy(Calls.Working working) {
        call = working;
        intake.request();
    }

    /// Takes a DATA frame.
    ///
    /// @param last whether it ends the request
    void receive(ByteBuf data, boolean last) {
        heldBytes += data.readableBytes();
        if (!discarding) {
            scan(data, last);
        }
        if (!discarding) {
            frames.add(data, intake.coversFrame());
            ended = last;
            if (!input.cover(heapBytes())) {
                refuse(guard.overBudget(unary, limits.bodyBytes()));
            }
        }
        deliver();
    }

    @Override
    public void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        try {
            if (call != null) {
                deliverTo(call);
            }
        } finally {
            delivering = false;
        }
        release();
    }

    @Override
    public void schedule(Runnable task) {
        guard.writer().schedule(task);
    }

    @Override
    public void expect(int bytes) {
        if (guard.windows().expect(stream, bytes)) {
            guard.writer().flushSoon();
        }
    }

    @Override
    public boolean rejectHeldBack() {
        return guard.rejectHeldBack();
    }

    /// Ends the call with a status, after its responses so far. One that nobody serves is ending already.
    @Override
    public void refuse(Refusal refusal) {
        discard();
        if (call != null) {
            call.refuse(refusal);
        }
    }

    /// Drops the input so far, and all that follows.
    void discard() {
        discarding = true;
        frames.clear();
        intake.close();
        release();
    }

    /// Records that the client has enlarged this stream's window.
    void granted(int bytes) {
        granted += bytes;
    }

    /// Whether the client has neither completed its message nor read the response since the previous call.
    boolean isTooSlow() {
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
        if (progress == null) {
            progress = new ProgressCheck();
        }
        return progress.isTooSlow(
                new Sample(awaiting, steps, messages.scanned(), writing, sent), limits.timeout(), patient);
    }

    @Override
    public void close() {
        discard();
        input.close();
        response.streamClosed();
    }

    private void scan(ByteBuf data, boolean last) {
        messages.scan(data);
        if (messages.longest() > limits.messageBytes()) {
            refuse(Refusal.tooLarge(messages.longest(), limits.messageBytes()));
        } else if (unary && messages.completed() + (messages.isWithinFrame() ? 1 : 0) > 1) {
            refuse(SECOND_MESSAGE);
        } else {
            intake.received(data.readableBytes(), last);
        }
    }

    private void deliverTo(Calls.Working working) {
        while (!discarding && wantsMessage() && (ended || !unary)) {
            ArrivedFrames.Message message = frames.poll();
            if (message == null) {
                if (ended && !frames.isEmpty()) {
                    refuse(TRUNCATED);
                }
                break;
            }
            delivered++;
            working.onMessage(message);
        }
        if (!discarding && ended && frames.isEmpty()) {
            // Not discard(), because the last message may still wait for its memory.
            discarding = true;
            working.onHalfClose();
        }
    }

    private boolean wantsMessage() {
        return intake.admitted() > delivered;
    }

    // A message that the call waits for may be larger than the window.
    private void release() {
        long read = wantsMessage() ? heldBytes : heldBytes - frames.unreadBytes();
        if (read > 0) {
            heldBytes -= read;
            if (guard.windows().consume(stream, Math.toIntExact(read))) {
                guard.writer().flushSoon();
            }
        }
        long surplus = input.held() - heapBytes();
        if (surplus > 0) {
            input.shrink(surplus);
        }
    }

    private long heapBytes() {
        return headerBytes + frames.heapBytes() + intake.heapBytes();
    }

    // While the server has not read what arrived, the client may be waiting for its window.
    private boolean awaitsClient(boolean strict) {
        boolean incomplete = stream.state().remoteSideOpen() && (unary || messages.isWithinFrame());
        // A streaming call stays open although its client has ended it without a message.
        boolean empty = (strict || unary) && messages.completed() == 0;
        return (incomplete || empty) && (heldBytes == 0 || intake.awaitsClient());
    }

    private static boolean isHalfFull(Budget budget) {
        return budget.used() > budget.most() / 2;
    }
}

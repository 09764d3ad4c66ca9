package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the budgets and the client timeout to the streams of one connection. It sits between Netty's decoder and
/// gRPC, which reports only complete messages. For the connection's thread.
final class StreamGuard extends Http2FrameListenerDecorator {
    private static final Logger LOG = LoggerFactory.getLogger(StreamGuard.class);

    // The objects of Netty and gRPC, and the free bytes for input and output.
    static final int CALL_BYTES = (3 << 10) + 2 * Allowance.FREE_BYTES;

    // Time for a client to close its side of a call that the server has ended.
    private static final int LINGER_SECONDS = 1;

    // Time for the status of a rejected call, which may follow a pause.
    private static final int STATUS_SECONDS = 5;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final GrpcPort.Limits limits;
    private final LazyCalls calls;
    private final Map<Integer, StreamUsage> streams = new HashMap<>();
    private final StreamWriter writer;
    private final ReceiveWindows windows;

    private StreamGuard(
            Http2ConnectionHandler http2, ChannelHandlerContext context, GrpcPort.Limits limits, LazyCalls calls) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.context = context;
        this.limits = limits;
        this.calls = calls;
        this.writer = new StreamWriter(http2, context);
        this.windows = new ReceiveWindows(http2, context);
    }

    /// @param context of gRPC's HTTP/2 handler, which has read nothing yet
    static StreamGuard install(ChannelHandlerContext context, GrpcPort.Limits limits, LazyCalls calls) {
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        StreamGuard guard = new StreamGuard(http2, context, limits, calls);
        http2.decoder().frameListener(guard);
        http2.connection().addListener(guard.new Endings());
        if (limits.requests().waits()) {
            guard.windows.openConnection();
        }
        return guard;
    }

    StreamWriter writer() {
        return writer;
    }

    ReceiveWindows windows() {
        return windows;
    }

    /// The intake of the newest stream.
    MessageIntake intake() {
        return Objects.requireNonNull(streams.get(newestStream())).intake();
    }

    /// Runs a task on the connection's thread: at once, if this is that thread.
    void run(Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            writer.schedule(task);
        }
    }

    /// The ID of the stream that the client has opened last. gRPC starts a call while it reads the headers.
    int newestStream() {
        return http2.connection().remote().lastStreamCreated();
    }

    /// Tells who serves the call of the newest stream.
    void started(Calls.Working call) {
        Objects.requireNonNull(streams.get(newestStream())).servedBy(call);
    }

    /// Whether a stream is an open call.
    boolean has(int id) {
        return streams.containsKey(id);
    }

    // Netty's decoder turns the other overload into this one.
    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        if (!streams.containsKey(id)) {
            Calls.Kind kind = calls(id).kind(headers.path());
            boolean unary = kind.unary();
            if (!enter(kind.mayWait())) {
                throw rejected(id, overBudget(unary, limits.callBytes()));
            }
            StreamUsage usage = new StreamUsage(http2.connection(), id, unary, limits, this);
            streams.put(id, usage);
            if (!usage.admit(headers)) {
                throw rejected(id, overBudget(unary, limits.bodyBytes()));
            }
        }
        super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        StreamUsage usage = streams.get(id);
        if (usage == null) {
            throw Http2Exception.streamError(id, Http2Error.REFUSED_STREAM, "the call was rejected");
        }
        if (!usage.isRefused()) {
            usage.scan(data);
            if (usage.longestMessage() > limits.messageBytes()) {
                usage.refuse(Refusal.tooLarge(usage.longestMessage(), limits.messageBytes()));
            } else {
                usage.intake().received(data.readableBytes(), last);
                usage.count(data);
                if (!usage.isRefused() && !usage.isCovered()) {
                    usage.refuse(overBudget(usage.isUnary(), limits.bodyBytes()));
                }
            }
        }
        if (usage.isRefused()) {
            // gRPC sends the status after the responses so far. A reset would overtake both.
            return data.readableBytes() + padding;
        }
        // A slice of one byte would keep the whole read buffer in memory. EncodedRequest keeps a copy's array.
        ByteBuf copy = usage.intake().coversFrame() ? FrameAllocator.copyOfArriving(data) : Unpooled.copiedBuffer(data);
        try {
            return super.onDataRead(ctx, id, copy, padding, last);
        } finally {
            copy.release();
            if (streams.containsKey(id)) {
                usage.releaseReadFrames(last);
            }
        }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
        StreamUsage usage = streams.get(id);
        if (usage != null) {
            usage.granted(increment);
        }
        super.onWindowUpdateRead(ctx, id, increment);
    }

    /// Rejects the calls that are held back, and gives the arriving ones more time. A proxy with small buffers sends
    /// nothing on a connection while one of its streams is held back.
    ///
    /// @return whether there were any
    boolean rejectHeldBack() {
        List<MessageIntake> all =
                streams.values().stream().map(StreamUsage::intake).toList();
        if (all.stream().noneMatch(MessageIntake::isHeldBack)) {
            return false;
        }
        all.forEach(MessageIntake::unblockConnection);
        return true;
    }

    /// Resets a rejected stream unless it ends soon. Its status may wait behind responses that nobody reads.
    void resetSoon(int id) {
        Runnable reset = () -> {
            if (streams.containsKey(id)) {
                http2.onError(context, false, Http2Exception.streamError(id, Http2Error.INTERNAL_ERROR, "rejected"));
            }
        };
        var _ = context.executor().schedule(reset, STATUS_SECONDS, TimeUnit.SECONDS);
    }

    /// Resets the streams of slow clients. Call once per client timeout.
    void resetSlowStreams() {
        Map.copyOf(streams).forEach((id, usage) -> {
            if (!streams.containsKey(id)) {
                return;
            }
            usage.releaseReadFrames(false);
            if (usage.isTooSlow(limits)) {
                limits.onTimeout().run();
                // etcd's clients resume a watch after INTERNAL_ERROR, but not after CANCEL.
                Http2Error error =
                        limits.policy().strict() || usage.isUnary() ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR;
                http2.onError(context, false, Http2Exception.streamError(id, error, "client timeout"));
            }
        });
    }

    // Streams and locks may stay for ever, so they must leave room for short calls.
    private boolean enter(boolean mayWait) {
        Budget budget = limits.callBytes();
        return budget.enter(CALL_BYTES, mayWait && !limits.policy().strict() ? GrpcPort.spareForShortCalls(budget) : 0);
    }

    private Calls calls(int id) throws Http2Exception {
        try {
            return calls.get();
        } catch (RuntimeException | LinkageError e) {
            LOG.error("gRPC cannot be served: {}", e.toString());
            throw rejected(id, new Refusal(Code.UNAVAILABLE, "gRPC cannot be served; see the server's log"));
        }
    }

    // etcd's clients resume a watch, and repeat a discovery request, only after UNAVAILABLE.
    private Refusal overBudget(boolean unary, Budget budget) {
        return new Refusal(
                unary && !limits.policy().strict() ? Code.RESOURCE_EXHAUSTED : Code.UNAVAILABLE, budget.refusal());
    }

    /// Sends the status of a call that gRPC has not seen. The exception resets the stream, without an error: with one,
    /// gRPC's C library would report the reset instead of the status.
    private Http2Exception rejected(int id, Refusal refusal) {
        Http2Headers trailers = new DefaultHttp2Headers()
                .status("200")
                .add("content-type", "application/grpc")
                .addInt("grpc-status", refusal.code().number())
                .add("grpc-message", refusal.text());
        var _ = http2.encoder().writeHeaders(context, id, trailers, 0, true, context.newPromise());
        return Http2Exception.streamError(id, Http2Error.NO_ERROR, "the call was rejected");
    }

    private final class Endings extends Http2ConnectionAdapter {
        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                int id = stream.id();
                var _ = context.executor().schedule(() -> closeIfOpen(id), LINGER_SECONDS, TimeUnit.SECONDS);
            }
        }

        // After a ping has timed out, gRPC resets the streams without a flush, and waits for those frames to be sent.
        @Override
        public void onGoAwaySent(int lastStreamId, long errorCode, ByteBuf debugData) {
            context.executor().execute(() -> context.channel().flush());
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            StreamUsage usage = streams.remove(stream.id());
            if (usage != null) {
                usage.close();
                limits.callBytes().leave(CALL_BYTES);
            }
        }

        private void closeIfOpen(int id) {
            if (http2.connection().stream(id) != null) {
                var _ = http2.resetStream(context, id, Http2Error.NO_ERROR.code(), context.newPromise());
                context.flush();
            }
        }
    }
}
